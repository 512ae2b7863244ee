// The words for live and typed pages in English.

import type { zhBroadcast } from './zh-broadcast';

export const enBroadcast: Record<keyof typeof zhBroadcast, string> = {
  'broadcast.select': 'Select {zone}',
  'broadcast.selectSite': 'Select all zones of {site}',
  'broadcast.none': 'Tick zones to speak or type to them',
  'broadcast.chosen': 'Zones selected: {n}',
  'broadcast.clear': 'Clear',
  'broadcast.priority': 'Priority',
  'broadcast.notice': 'Notice',
  'broadcast.alert': 'Alert',
  'broadcast.evacuation': 'Evacuation',
  'broadcast.hold': 'Hold to speak',
  'broadcast.starting': 'Connecting…',
  'broadcast.speaking': 'Speak now · {s} s left',
  'broadcast.tooShort': 'Keep it pressed, and speak after the beep',
  'broadcast.phoneOff': 'Speaking needs the console’s telephone; press again once it is on',
  'broadcast.ended': 'The page has ended: no loudspeaker is playing, or time is up',
  'broadcast.waits': 'Not playing yet',
  'broadcast.sounding': '{n}/{of} playing',
  'broadcast.live': 'Live page',
  'broadcast.liveTo': 'Live page to {zones}',
  'broadcast.type': 'Type',
  'broadcast.title': 'Page zones: {n}',
  'broadcast.text': 'What to say (a chime sounds first)',
  'broadcast.count': '{n}/{most} characters',
  'broadcast.what': 'What to play',
  'broadcast.typed': 'The typed text',
  'broadcast.order': 'Page {n} zones of {site} ({mode})',
  'broadcast.key': 'Hold: speak to the selected zones',
  'click.zone-stopped': 'Zone stopped',
};
