// The words of a camera's tile that the first page does not need.

import { translator } from '../words/i18n.svelte';

export const w = translator({
  siteCut: ['该站失联，暂无画面', 'Its site is cut off'],
  failed: ['未通过：{step}', 'Failed: {step}'],
  directory: ['查找摄像机', 'finding the camera'],
  link: ['站间传输', 'the link between sites'],
  connect: ['连接设备', 'reaching the device'],
  sign_in: ['验证身份', 'signing in'],
  request: ['请求码流', 'asking for the stream'],
  receive: ['接收码流', 'receiving the stream'],
  unpack: ['解析码流', 'unpacking the stream'],
  process: ['节点处理', 'processing at the node'],
  browser: ['浏览器连接节点', 'from the node to this browser'],
  play: ['浏览器播放', 'playing in this browser'],
  unplayed: [
    '节点已收到画面，此浏览器却未显示；请刷新页面，或换用 Chrome、Edge',
    'The node has the picture and this browser does not show it; reload, or use Chrome or Edge',
  ],
  late: ['画面延迟 {age}', 'picture {age} behind'],
  slow: ['网络或本机较慢，正在追赶', 'the network or this computer is slow; catching up'],
  noPlayer: ['此浏览器无法播放视频，只显示静态图片', 'This browser cannot play video: stills only'],
  noBudget: [
    '此浏览器不支持 H.265 等编码方式，节点转码已满；可把摄像机的子码流设为普通 H.264',
    'This coding needs converting and the node converts no more; add a plain H.264 second stream',
  ],
  other_stream: ['改用另一路码流', 'its other stream'],
  transcoded: ['已转码', 'converted'],
  listen: ['听声音', 'Listen'],
  mute: ['静音', 'Mute'],
  recorded: ['录像中', 'Recording'],
  footage: ['看录像', 'Footage'],
  place: ['此格的摄像机', 'Camera in this place'],
});
