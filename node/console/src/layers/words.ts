// The words of map data, in Chinese and English.

import { translator } from '../words/i18n.svelte';

export const w = translator({
  layers: ['地图图层', 'Map layers'],
  name: ['名称', 'Name'],
  kind: ['类型', 'Kind'],
  source: ['数据来源', 'Source'],
  approval: ['审图号', 'Approval number'],
  size: ['大小', 'Size'],
  features: ['点线面', 'Features'],
  raster: ['影像', 'Imagery'],
  vector: ['矢量瓦片', 'Vector tiles'],
  approximate: ['近似', 'Approximate'],
  isApproximate: ['换算后的位置为近似值，地图上会注明', 'Converted positions are approximate; the map says so'],
  fetching: ['正在获取 {n}%', 'Fetching {n}%'],
  held_back: ['计费链路，未传到本站', 'Held back from a paid link'],
  import: ['导入地图数据', 'Import map data'],
  edit: ['修改', 'Edit'],
  export: ['导出', 'Export'],
  remove: ['删除', 'Remove'],
  removeWarning: [
    '所有站点都不再显示此图层。7 天内可在“历史”中撤销。',
    'No site will show this layer. For 7 days you can undo that under History.',
  ],
  save: ['保存', 'Save'],
  replace: ['替换同名图层', 'Replace the layer of this name'],
  replaceAnyway: ['仍要替换', 'Replace it all the same'],
  known: [
    '此文件即图层“{name}”，现已在本站；来源和审图号未改动。',
    'This file is the layer “{name}”. It is here now, with its source and approval unchanged.',
  ],
  declare: ['我确认此文件非涉密', 'I declare that this file is unclassified'],
  declareWhy: [
    '图层会发往各站点，所有登录人员可见。此声明连同你的姓名记入日志。',
    'Layers go to other sites and everybody who signs in sees them. The journal records your name.',
  ],
  file: ['文件', 'File'],
  formats: [
    'GeoJSON、KML、KMZ、Shapefile（打成 zip）、GeoTIFF、MBTiles、PMTiles',
    'GeoJSON, KML, KMZ, Shapefile (zipped), GeoTIFF, MBTiles, PMTiles',
  ],
  noGdal: [
    '本节点未安装 GDAL，不能导入 Shapefile、GeoTIFF 和 MBTiles。请在本节点执行 apt-get install gdal-bin，无需重启。',
    'This node has no GDAL, which Shapefile, GeoTIFF and MBTiles need. '
      + 'Run apt-get install gdal-bin there; it takes no restart.',
  ],
  uploading: ['正在上传 {n}%', 'Uploading {n}%'],
  converting: ['正在转换，大幅影像需要较长时间', 'Converting; large imagery takes a long time'],
  again: ['重试', 'Try again'],
  grid: ['坐标系', 'Grid'],
  auto: ['按文件', 'As in the file'],
  degrees: ['CGCS2000、WGS-84 经纬度', 'CGCS2000 or WGS-84, degrees'],
  gcj02: ['GCJ-02（高德、腾讯），近似', 'GCJ-02 (Amap, Tencent), approximate'],
  mercator: ['Web 墨卡托', 'Web Mercator'],
  zones: ['CGCS2000 {n} 度带，坐标含带号', 'CGCS2000 {n}° zones, with the zone in front'],
  zone: ['{zone} 带（{meridian}°E）', 'Zone {zone} ({meridian}°E)'],
  meridians: ['CGCS2000，坐标不含带号', 'CGCS2000, without the zone in front'],
  meridian: ['中央经线 {meridian}°E', 'Central meridian {meridian}°E'],
  encoding: ['文字编码', 'Text encoding'],
  nameField: ['名称字段', 'Name field'],
  part: ['压缩包中的文件', 'File in the zip'],
  counts: ['点 {points} · 线 {lines} · 面 {polygons}', 'points {points} · lines {lines} · polygons {polygons}'],
  skipped: ['{n} 个要素没有可用的图形，已略去', 'Left out for want of a shape: {n}'],
  unnamed: ['要素没有名称', 'The features have no names'],
  zooms: ['缩放级别 {range}', 'zoom levels {range}'],
  lacksOverview: ['文件没有小比例尺的瓦片，放大后才显示', 'It has no coarse tiles; zoom in to see it'],
  copyTo: ['经计费链路也发往', 'Also send over paid links to'],
  copyWhy: [
    '卫星等计费链路默认只传小图层。所选站点各用 {size} 流量。',
    'Satellite and other paid links carry only small layers. Each site that you tick takes {size}.',
  ],
  tianditu: ['天地图', 'Tianditu'],
  tiandituOff: ['未设置，密钥须写入节点的配置', "Not set up; its key goes into the node's configuration"],
  tiandituOn: ['经本节点访问，需要外网', 'Through this node; it needs the internet'],
  tiandituWorks: ['已取到图片', 'A tile has come'],
  test: ['测试', 'Test'],
});

export function size(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
