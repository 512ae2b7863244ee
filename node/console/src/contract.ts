// What a node says over its browser API, as types. It holds no rule and no
// default: what the node did not say stays `null` here.

export type Mode = 'real' | 'drill' | 'test';
export type Level = 'red' | 'orange' | 'yellow' | 'blue' | 'clear';
export type Health = 'ok' | 'suspect' | 'cut' | 'no-node';

export interface Session {
  person: string;
  name: string;
  roles: { role: string; sites: 'all' | string[] }[];
  node: string;
  site: string;
  expires_ms: number;
}

export interface OtherConsole {
  node: string;
  site: string;
  url: string;
}

/** Where a session can go on, and the ticket that those nodes take for it. */
export interface Elsewhere {
  ticket: string;
  consoles: OtherConsole[];
}

export interface NodeSeen {
  name: string;
  id: number;
  role: string;
  satellite: boolean;
  connected: boolean;
  rtt_ms: number | null;
  heard_ms_ago: number | null;
  loss_ppm: number | null;
  /** Bits a second, over satellites only. */
  rate_bps: number | null;
  leader: boolean;
}

export interface SiteSeen {
  id: string;
  name_zh: string;
  name_en: string | null;
  class: string;
  prefix: string;
  here: boolean;
  health: Health;
  age_ms: number | null;
  link: { kind: string; rtt_ms: number | null } | null;
  nodes: NodeSeen[];
}

export interface OutsideLine {
  number: string;
  name: string;
  state: 'up' | 'down' | 'unknown';
  said: { zh: string; en: string } | null;
}

export interface Overview {
  node: string;
  site: string;
  cluster: string;
  version: string;
  /** Rises with every change of the directory. */
  directory_version?: number;
  leader: string | null;
  term: number;
  quorum: boolean;
  local_mode: { on: boolean; since_ms: number | null; suspect: boolean };
  unrecorded: boolean;
  storage_stopped: string | null;
  now_ms: number;
  /** This node's outside lines; an older node omits them. */
  lines?: OutsideLine[];
  sites: SiteSeen[];
}

export type StepState =
  | 'pending' | 'waiting' | 'running' | 'done' | 'failed' | 'unknown'
  | 'unreachable' | 'expired' | 'superseded' | 'vetoed' | 'skipped';

export type Ending =
  | 'completed' | 'declined' | 'unanswered' | 'aborted' | 'superseded' | 'plan-gone';

/** How surely it was heard; of a camera, what was seen of it. */
export type Grade =
  | 'sent' | 'answered' | 'receiving' | 'powered' | 'heard' | 'still' | 'moving';

export interface Attempt {
  attempt: number;
  /** Whom it called, if it called a person. */
  callee?: string;
  callee_name?: string;
  began_ms?: number;
  ended_ms?: number;
  why: 'plan' | 'after-unknown' | 'person';
  result: null | 'done' | 'failed' | 'unreachable' | 'unknown' | 'ceased' | 'not-begun';
  reason: string | null;
  grade: Grade | null;
  /** What the carrier says of an SMS, once it has. */
  report?: 'delivered' | 'undelivered';
  reached: number;
  of: number;
  siren: boolean;
}

export interface Target {
  zone: string;
  /** The person, if the target is one; `zone` then has the same value. */
  person?: string;
  /** The camera, if the target is one; `zone` then has the same value. */
  camera?: string;
  /** Who acknowledged: that person, or one who stands in. */
  by?: string;
  by_name?: string;
  name_zh: string;
  name_en: string | null;
  state: StepState;
  attempts: Attempt[];
}

export interface Question {
  zh: string;
  en: string;
  by: string;
  /** What happens if nobody answers; an older node does not say. */
  on_timeout?: 'proceed' | 'abort';
  until_ms: number | null;
}

export interface Step {
  id: string;
  kind: string | null;
  state: StepState;
  /** What it says in the version that runs; `null`: not known at that node. */
  said?: PreviewStep | null;
  question: Question | null;
  /** The name of who has answered it. */
  answered_by?: string;
  elsewhere: string[];
  roster?: Roster;
  targets: Target[];
}

/** How many people a step has reached. */
export interface Roster {
  reached: number;
  of: number;
  /** Different people who acknowledged. */
  people: number;
  /** As many are wanted; `null`: every member. */
  need: number | null;
  under_way: number;
  unknown: number;
}

/** By which means a run reached too few; the node decides what is too few. */
export interface Unreached {
  means: 'call' | 'message' | 'page' | 'conference';
  /** 0: each was reached, and still they are fewer than the plan wants. */
  missed: number;
  of: number;
}

export interface Activation {
  id: string;
  plan: string;
  name_zh: string;
  name_en: string | null;
  level: Level;
  mode: Mode;
  launches: { intent: string; who: string; name: string | null }[];
  started_ms: number;
  ended: { how: Ending; at_ms: number } | null;
  /** Empty while it runs; an older node says nothing. */
  unreached?: Unreached[];
  /** Who sees to those. */
  taken?: { who: string; name: string; at_ms: number } | null;
  /** Its plan or recording has changed since, and what it said is not kept at that node. */
  words_gone?: boolean;
  /** What a drill has found that would fail in a real run. */
  would_fail?: { step: string; target: string; text_zh: string; text_en: string }[];
  steps: Step[];
}

export interface Awaiting {
  intent: string;
  plan: string;
  name_zh: string;
  name_en: string | null;
  level: Level | null;
  mode: Mode;
  who: string;
  name: string;
  until_ms: number;
}

export interface SiteBoard {
  site: string;
  age_ms: number | null;
  activations: Activation[];
  awaiting: Awaiting[];
}

export type CallState = 'ringing' | 'talked' | 'held' | 'ended';

export interface CallLine {
  id: string;
  site: string;
  node: number;
  /** Whether this node holds it: no other can end it. */
  here: boolean;
  from: string;
  from_name: string | null;
  dialled: string;
  dialled_name: string | null;
  by: string | null;
  by_name: string | null;
  /** `from` is a line: the caller's own number is not known. */
  from_line?: boolean;
  /** Where `by` is no telephone; `hotline` is a queue or a menu. */
  by_kind?: 'line' | 'mailbox' | 'hotline' | null;
  /** The telephone of the call's own site that was called and did not take it. */
  missed_by?: string | null;
  rings: string[];
  state: CallState;
  at_ms: number;
  emergency: boolean;
  missed: boolean;
  why: string | null;
  talked_ms: number | null;
  seen: { who: string; name: string; at_ms: number } | null;
}

export interface Calls {
  live: CallLine[];
  live_more: number;
  missed: CallLine[];
  missed_more: number;
  ended: CallLine[];
}

export interface Person {
  id: string;
  name: string;
  rank: number;
  roles: { role: string; sites: string[] | null }[];
  extension: string | null;
  mobile: string | null;
  unit?: string;
  duties?: string[];
  /** Further mobiles, then office numbers; `x` stands before what is dialled at a switchboard. */
  other_numbers?: string[];
  /** `null`: no telephone, or known at its own site only. */
  registered: boolean | null;
  acknowledged: { at_ms: number; site: string; activation: string } | null;
}

export interface SitePeople {
  /** Empty for people whom no site's telephones reach. */
  site: string;
  people: Person[];
}

export interface ConferenceMember {
  who: string;
  name: string;
  site: string;
  state: string;
  mute: boolean;
  speaks: boolean;
}

export interface Conference {
  id: string;
  number: string;
  title: string;
  root: string;
  /** Whether this node takes part in it: orders go through no other. */
  here: boolean;
  since_ms: number;
  joined: number;
  locked: boolean;
  lecture: boolean;
  missing: string[];
  members: ConferenceMember[];
  members_more: number;
}

export interface Bilingual {
  zh: string;
  en: string;
}

export type CameraState =
  | 'idle' | 'connecting' | 'moving' | 'still' | 'no_room' | 'lost' | 'camera' | 'refused'
  | 'no_way' | 'no_such_camera';

export interface Camera {
  id: string;
  site: string;
  name: string;
  /** `null`: only a plan names it, the node has said nothing of it. */
  state: CameraState | null;
  said: Bilingual | null;
  /** While it comes as stills: one every so often. */
  every_ms: number | null;
  /** Whether a still is there. */
  still: boolean;
  viewers: number;
}

export type PhoneCallState = 'ringing' | 'dialling' | 'talking' | 'held' | 'ended';

export interface PhoneCall {
  call: string;
  direction: 'in' | 'out';
  with: string;
  /** Empty where it is not known. */
  name: string;
  state: PhoneCallState;
  /** Called out and not answered yet: the far side sends its own tone. */
  early: boolean;
  /** The other side holds us. */
  held_there: boolean;
  /** Only of an ended one. */
  why: Bilingual | null;
  emergency: boolean;
  recorded?: boolean;
  /** A plan or a conference has made it, and may ask for a key. */
  ordered?: boolean;
  since_ms: number;
}

/** This person's console telephone, whichever window it is at. */
export interface PhoneSeen {
  line: string | null;
  /** `null`: the person has no extension to use here. */
  number: string | null;
  /** Whether the person has the right to turn it on here. */
  may_call: boolean;
  /** The home site of a number that was brought here from another site. */
  home: { site: string; rings_here: boolean } | null;
  connected: boolean;
  /** In this person's mailbox. */
  new_messages: number;
  /** The settings of this number. */
  settings?: TelephoneSettings;
  /** Oldest first. */
  calls: PhoneCall[];
}

/** Where calls to a telephone go instead, and whether it wants any. */
export interface TelephoneSettings {
  always: string | null;
  busy: string | null;
  no_answer: string | null;
  no_answer_s: number;
  do_not_disturb: boolean;
  /** Whether callers who reach nobody may leave a message. */
  voicemail: 'off' | 'on' | 'sms';
  /** Whether the mobile rings too when the console has rung for ten seconds. */
  mobile_rings: boolean;
}

export interface VoiceMessage {
  id: string;
  /** The number that it was left for. */
  mailbox: string;
  from: string;
  name: string | null;
  left_unix_ms: number;
  seconds: number;
  heard: boolean;
}

/** A person who did something; `null` where no person did, or the name is not known. */
export interface Actor {
  who: string | null;
  name: string | null;
}

export type RecordingState = 'recording' | 'saved' | 'removed';

export interface RecordingGap {
  /** From the start of the recording. */
  from_ms: number;
  ms: number;
  why: 'held' | 'no_sound' | 'not_recorded';
}

export interface RecordingParty {
  number: string;
  name: string | null;
  site: string;
  /** The stereo channel. */
  side: 'left' | 'right';
  gaps: RecordingGap[];
}

export interface RecordingPart {
  site: string;
  began_ms: number;
  ms: number;
  bytes: number;
  sha256: string | null;
  state: RecordingState;
  /** Whether this node has the file. */
  here: boolean;
  copied_to: string | null;
}

export interface Recording {
  id: string;
  began_ms: number;
  ms: number;
  from: string;
  dialled: string;
  state: RecordingState;
  locked: boolean;
  may_unlock: boolean;
  parties: RecordingParty[];
  parts: RecordingPart[];
  notes: (Actor & { at_ms: number; text: string })[];
  listened: (Actor & { at_ms: number; exported: boolean })[];
  /** Parts are on their way from other sites. */
  fetching: boolean;
}

export interface RecordingPage {
  /** Newest first; it may be empty although there are older ones. */
  recordings: Recording[];
  more_before_ms: number | null;
}

/** Peaks from 0 to 255, evenly spread over `ms`. */
export interface Waveform {
  ms: number;
  left: number[];
  right: number[];
}

export type AlarmLevel = Exclude<Level, 'clear'>;

export interface Alarm {
  id: string;
  site: string;
  kind: string;
  raised_ms: number;
  text_zh: string;
  text_en: string;
  acknowledged: (Actor & { at_ms: number }) | null;
  cleared_ms: number | null;
  level: AlarmLevel | null;
  /** For an alarm without a level, that of the limit which may have been passed. */
  at_stake?: AlarmLevel | null;
  station: string | null;
  /** The gate order that it is about. */
  order: string | null;
  /** The message that it is about. */
  message: string | null;
  /** The plan that it offers, to be launched at `site`. */
  plan: string | null;
  /** That plan was started without a person. */
  started_plan: boolean;
  cameras: string[];
  /** Alarms with the same value tripped together. */
  flood: string | null;
  shelved: (Actor & { at_ms: number; until_ms: number; reason: string }) | null;
  /** People are being or were telephoned for it. */
  called: boolean;
}

/** A site where emergency mode is on, and who turned it on. */
export interface EmergencySite extends Actor {
  site: string;
  since_ms: number;
}

export type SupervisionVerb = 'listen' | 'whisper' | 'barge_in' | 'take_over' | 'release';

export interface Telephone extends TelephoneSettings {
  number: string;
  name: string | null;
  registered: boolean;
  in_call: boolean;
}

export interface Speaker {
  id: string;
  extension: string;
  registered: boolean | null;
  state: string | null;
}

export interface Zone {
  id: string;
  site: string;
  name_zh: string;
  name_en: string | null;
  speakers_total: number;
  registered: number | null;
  page: null | {
    activation: string;
    plan: string | null;
    level: Level | null;
    mode: Mode;
    since_ms: number;
    state: string;
  };
  speakers: Speaker[];
}

export interface PreviewStep {
  step: string;
  kind: string;
  text_zh_en: string | null;
  zones: string[];
  repeat: number | null;
  roster?: string;
  talk_group?: string;
  /** The cameras of a step that pulls pictures; `$SITE` stands for the site. */
  cameras?: string[];
}

export type May = { ok: true } | { ok: false; why: string };

export interface Plan {
  id: string;
  name_zh: string;
  name_en: string | null;
  level: Level;
  version: number;
  steps: number;
  two_person: boolean;
  sites: string[];
  may: Record<string, May | undefined>;
  audio_ready: Record<string, boolean | undefined>;
  /** Some of its Chinese is spoken by espeak-ng, and easily misheard. */
  standard_voice?: boolean;
  /** How many a launch calls, writes to or invites, by site. */
  people?: Record<string, number | undefined>;
  preview: PreviewStep[];
}

export interface Audio {
  id: string;
  lang: string;
  text: string;
  ready: boolean;
  ms: number | null;
  /** The level of the plans that play the sound; `null` if none does. */
  level?: Level | null;
  /** By site: why this person may not page it there for real. */
  refused?: Record<string, string | undefined>;
}

export interface FactLine {
  id: string;
  node: number;
  site: string;
  seen: number;
  depth: number;
  at_ms: number;
  kind: string;
  body: unknown;
  line_zh: string;
  line_en: string;
}

export interface How {
  delivery: 'trying' | 'judged' | 'not-delivered' | 'unknown';
  status: string | null;
  activation: string | null;
  said: string;
  /** By that node's clock; what arrives later is not carried out. */
  valid_until_ms?: number;
  /** While it is on its way: it may be there, and may be heard. */
  perhaps_arrived?: boolean;
  /** Once somebody takes it back. */
  withdrawal?: 'asked' | 'taken-back' | 'stopped' | 'stands' | 'unknown';
}

export interface Sent extends How {
  intent: string;
}

/** RFC 9457. */
export interface Problem {
  type: string;
  status: number;
  title: string;
  detail: string;
}
