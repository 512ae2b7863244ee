// The words of the map.

import { named, translator } from '../words/i18n.svelte';
import { toLonLat, type Xy } from './view';

export const w = translator({
  keys: ['地图：方向键平移，加减号缩放，回车点选中心', 'Map: arrows move, + and − zoom, Enter taps the centre'],
  north: ['北', 'N'],
  plus: ['放大', 'Zoom in'],
  minus: ['缩小', 'Zoom out'],
  wide: ['显示全部', 'Show all'],
  site: ['站点', 'Site'],
  station: ['测站', 'Station'],
  camera: ['摄像机', 'Camera'],
  speaker: ['喇叭', 'Loudspeaker'],
  unit: ['村镇', 'Village or town'],
  person: ['人员', 'Person'],
  vehicle: ['车辆', 'Vehicle'],
  field: ['单兵', 'Field unit'],
  danger: ['险情', 'Reported danger'],
  river: ['河流', 'River'],
  flood: ['淹没范围', 'Inundation zone'],
  panel: ['侧栏内容', 'Beside the map'],
  list: ['列表', 'List'],
  inundation: ['淹没影响', 'Flooding'],
  positions: ['人车', 'Crews'],
  area: ['区域预警', 'Warn'],
  find: ['查找站点、村镇或设备', 'Find a site, village or device'],
  notFound: ['没有找到', 'Nothing found'],
  nothing: ['还没有位置 · 在设置中为站点和测站填写位置', 'No positions yet · give sites and stations theirs in Settings'],
  unplaced: ['另有 {n} 处未填写位置', 'Without a position: {n}'],
  nearby: ['附近', 'Nearby'],
  openSite: ['查看站点', 'Open the site'],
  openZone: ['查看广播区', 'Open its zone'],
  population: ['人口 {n}', 'Population {n}'],
  registered: ['已登记 {n} 人', '{n} registered'],
  head: ['责任人', 'Head'],
  deputy: ['副职', 'Deputy'],
  warnUnit: ['向这里发预警', 'Warn this place'],
  drawHint: ['沿区域边界逐点点选，顶点可以拖动', 'Tap the corners of the area; drag one to move it'],
  undo: ['撤销一点', 'Undo'],
  finish: ['完成', 'Finish'],
  layers: ['图层', 'Layers'],
  base: ['底图', 'Base map'],
  noLayers: ['还没有地图数据', 'No map data yet'],
  import: ['导入地图数据', 'Import map data'],
  fetching: ['正在获取', 'On its way'],
  held_back: ['计费链路，未获取', 'Not fetched: paid link'],
  tianditu: ['天地图', 'Tianditu'],
  off: ['不用', 'Off'],
  vec: ['矢量', 'Streets'],
  img: ['影像', 'Imagery'],
  ter: ['地形', 'Terrain'],
  source: ['来源：{source}', 'Source: {source}'],
  approval: ['审图号 {approval}', 'approval {approval}'],
  approximate: ['近似', 'approximate'],
  sketch: ['示意图', 'Sketch'],
  noWebGl: ['示意图：此浏览器没有 WebGL，无法显示底图', 'Sketch: the base map needs WebGL, which is off here'],
  missing: ['{n} 个图层还不在本节点', 'Layers not at this node yet: {n}'],
  failed: ['底图未能全部载入', 'The base map is incomplete'],
  retry: ['重试', 'Try again'],
  withPlaces: ['连同全部站点显示', 'Show with all sites'],
  here: ['所选位置', 'This position'],
  noBearings: ['还没有地图数据或已知位置可供参照，请输入经纬度', 'No map data or positions to go by yet; type this one'],
});

export const nameOf = ({ zh, en }: { zh: string; en: string | null }) => (
  named({ name_zh: zh, name_en: en })
);

/** To about a metre. */
export const degrees = (at: Xy) => toLonLat(at).map((one) => one.toFixed(5)).join(', ');

export function creditOf(of: { source: string; approval?: string | null; is_approximate?: boolean }) {
  const { source, approval } = of;
  return [
    w('source', { source }), approval && w('approval', { approval }),
    of.is_approximate && w('approximate'),
  ].filter(Boolean).join(' · ');
}
