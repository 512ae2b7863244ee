// The words of positions and consent, in Chinese and English.

import { translator } from '../words/i18n.svelte';

export const w = translator({
  title: ['位置', 'Positions'],
  onDuty: ['出勤中', 'On duty'],
  nobody: ['没有出勤的人员或车辆', 'No people or vehicles are on duty'],
  manage: ['共享位置、添加车辆', 'Share a position or add a vehicle'],
  noPosition: ['还没有位置', 'No position yet'],
  old: ['位置已旧', 'Old position'],
  no_fix: ['未定位', 'No fix'],
  wrong_time: ['上报时间不符', 'Reports a wrong time'],
  clockWrong: ['设备时钟不准，已校正', 'Wrong clock, allowed for'],
  approximate: ['近似', 'Approximate'],
  outOfReach: ['收不到该站位置', 'Its site is out of reach'],
  accuracy: ['±{n} 米', '±{n} m'],
  mine: ['我的位置', 'My position'],
  notShared: ['你没有共享位置', 'You do not share your position'],
  share: ['共享我的位置', 'Share my position'],
  termsWhy: [
    '你的位置只用于防汛调度，以及你身处预警区域时通知你。',
    'Your position is used to dispatch flood work, and to warn you in an area at risk.',
  ],
  termsWhen: [
    '只在你本人开始的出勤期间接收，每次最长 24 小时，到时自动停止。',
    'It is taken only during a duty that you begin, which ends by itself within 24 hours.',
  ],
  termsWho: [
    '各站的指挥、调度、值班人员和只读大屏可以看到。',
    'Commanders, dispatchers, duty officers and viewers at all sites see it.',
  ],
  termsKept: [
    '只保留最新位置，不保存轨迹。日志记录你的同意、出勤时间，你是否在某次预警的区域内，以及你求救时的位置。',
    'Only the last position is held, and no trail. The journal records your consent, your '
      + 'duties, whether you were in a warned area, and where you sent an SOS.',
  ],
  termsEnd: ['你可以随时结束出勤或撤回同意。', 'You can end a duty or withdraw at any time.'],
  agree: ['同意', 'Consent'],
  consented: ['本人同意 · {at}', 'Consented {at}'],
  written: ['书面同意 {document}', 'Written consent {document}'],
  terminal: ['终端 {number}', 'Terminal {number}'],
  unregistered: ['尚未注册', 'not registered yet'],
  until: ['出勤至 {at}', 'On duty until {at}'],
  offDuty: ['未出勤', 'Off duty'],
  begin: ['开始出勤', 'Begin duty'],
  extend: ['更改时长', 'Change its end'],
  end: ['结束出勤', 'End duty'],
  bodyCamera: ['携带的记录仪（上报位置）', 'Body camera that reports the position'],
  noCamera: ['不携带', 'None'],
  lasts: ['共享位置的时长', 'Share the position'],
  shiftEnd: ['到本班结束（{at}）', 'until the shift ends ({at})'],
  hours: ['{n} 小时', 'for {n} hours'],
  days: ['{n} 天', 'for {n} days'],
  byBrowser: ['用本浏览器上报', 'Report from this browser'],
  keepOpen: [
    '请保持页面打开；锁屏后浏览器不再上报，长时间出勤请用定位应用。',
    'Keep the page open: a browser stops when the screen locks. Use an app for a long duty.',
  ],
  denied: [
    '浏览器不允许定位；请在地址栏的网站设置中允许',
    'The browser denies the location; allow it in the site settings',
  ],
  unlocated: ['本设备暂时无法定位', 'This device has no fix at present'],
  unsent: ['位置未能发出，正在重试', 'The position was not sent; trying again'],
  app: ['定位应用', 'Tracking app'],
  appClosed: [
    '本节点未开放定位应用的端口；请联系管理员。',
    'This node has no port open for apps; ask an administrator.',
  ],
  appWhat: [
    '手机上的 Traccar Client 或 OsmAnd 凭密钥上报位置，锁屏后也不中断。签发后，旧密钥失效。',
    'Traccar Client or OsmAnd reports with a key, also while the screen is locked. A new key '
      + 'replaces the last one.',
  ],
  issue: ['签发密钥', 'Issue a key'],
  revoke: ['吊销密钥', 'Revoke the key'],
  once: ['密钥只显示这一次，请填入应用。', 'The key is shown only once. Enter it in the app.'],
  server: ['Traccar Client：服务器地址', 'Traccar Client: server URL'],
  identifier: ['Traccar Client：设备标识', 'Traccar Client: device identifier'],
  osmand: ['OsmAnd：在线跟踪网址', 'OsmAnd: web address for online tracking'],
  traccarHint: [
    '再把“定位精度”设为最高、“间隔”设为 60 秒，并在高级设置中关闭“停止检测”，否则原地不动时不上报。',
    'Also set Location accuracy to Highest and Interval to 60, and turn Stop detection off '
      + 'under Advanced settings. Otherwise it sends nothing while you stay in one place.',
  ],
  osmandHint: ['OsmAnd 只在记录行程时上报。', 'OsmAnd reports only while it records a trip.'],
  withdraw: ['撤回同意', 'Withdraw consent'],
  remove: ['移除', 'Remove'],
  removeWhat: [
    '位置随即清除，密钥或终端不能再上报。失联的站点在恢复联系后生效。',
    'The position is forgotten, and the key or terminal stops working. A cut-off site follows '
      + 'when it is back.',
  ],
  others: ['人员和车辆', 'People and vehicles'],
  noOthers: ['还没有登记人员或车辆', 'No people or vehicles are recorded yet'],
  addVehicle: ['添加车辆', 'Add a vehicle'],
  addPerson: ['登记书面同意', 'Record a written consent'],
  name: ['名称或车牌', 'Name or number plate'],
  number: ['终端手机号（JT/T 808）', 'The terminal’s number (JT/T 808)'],
  numberHint: [
    '终端连接本节点的 TCP {port} 端口。用定位应用的车辆不填。',
    'The terminal connects to TCP port {port} of this node. Leave it empty for an app.',
  ],
  numberClosed: [
    '本节点未开放车载终端的端口。用定位应用的车辆不填。',
    'This node has no port open for terminals. Leave it empty for an app.',
  ],
  signer: ['签字人', 'Who has signed'],
  chooseSigner: ['请选择签字人', 'Choose who has signed'],
  document: ['同意书文号', 'The number under which it is filed'],
  documentHint: [
    '须有本人签字。有账号的人员可自己在本页同意。',
    'The person must have signed it. People with an account can consent on this page.',
  ],
});
