// The bell and the tone that one hears while the other side rings, made here and not
// fetched: they must sound when nothing else can be reached. Each is one cycle that the
// browser repeats, so that no timer of a page in the background stretches it.

const RATE = 16_000;
/** Seconds over which a tone comes and goes, so that it does not click. */
const EDGE_S = 0.02;
const REMINDER_INTERVAL_S = 8;

export type Tone = 'bell' | 'emergency' | 'waiting' | 'ringback' | 'try';

interface Note {
  hz: number;
  fromS: number;
  toS: number;
}

interface Cycle {
  lengthS: number;
  loud: number;
  notes: Note[];
}

const RING: Note[] = [{ hz: 440, fromS: 0, toS: 0.5 }, { hz: 554, fromS: 0.5, toS: 1.1 }];

/** Rising, as a question does; no telephone rings so. */
const ASKS: Note[] = [
  { hz: 523, fromS: 0, toS: 0.18 }, { hz: 659, fromS: 0.2, toS: 0.38 },
  { hz: 784, fromS: 0.4, toS: 0.8 },
];

/** 450 Hz, one second in five, is what a Chinese exchange rings back with. */
const CYCLES: Record<Tone, Cycle> = {
  bell: { lengthS: 4, loud: 0.4, notes: RING },
  emergency: {
    lengthS: 1.2, loud: 0.7,
    notes: [
      { hz: 960, fromS: 0, toS: 0.3 }, { hz: 720, fromS: 0.3, toS: 0.6 },
      { hz: 960, fromS: 0.6, toS: 0.9 },
    ],
  },
  waiting: { lengthS: 5, loud: 0.15, notes: [{ hz: 450, fromS: 0, toS: 0.3 }] },
  ringback: { lengthS: 5, loud: 0.12, notes: [{ hz: 450, fromS: 0, toS: 1 }] },
  try: { lengthS: 1.2, loud: 0.4, notes: RING },
};

/** A context that plays to a device of its own, where the browser lets us say which. */
type Routed = AudioContext & { setSinkId?: (id: string) => Promise<void> };

/** The bell is for the room, what belongs to a call is for the ear. */
type Where = 'bell' | 'ear';
const WHERE: Record<Tone, Where> = {
  bell: 'bell', emergency: 'bell', try: 'bell', waiting: 'ear', ringback: 'ear',
};

const contexts: Partial<Record<Where, Routed>> = {};
let playing: { tone: Tone; source: AudioBufferSourceNode } | null = null;

function context(where: Where): Routed {
  return (contexts[where] ??= new AudioContext());
}

function wave(at: AudioContext, { lengthS, loud, notes }: Cycle): AudioBuffer {
  const buffer = at.createBuffer(1, Math.round(lengthS * RATE), RATE);
  const samples = buffer.getChannelData(0);
  for (const { hz, fromS, toS } of notes) {
    for (let n = Math.round(fromS * RATE); n < Math.round(toS * RATE); n += 1) {
      const s = n / RATE;
      const edge = Math.min(1, (s - fromS) / EDGE_S, (toS - s) / EDGE_S);
      samples[n] = loud * edge * Math.sin(2 * Math.PI * hz * s);
    }
  }
  return buffer;
}

/** Whether the browser keeps us silent until somebody touches the page. */
export function mutedByBrowser(): boolean {
  return Object.values(contexts).some((one) => one.state !== 'running');
}

/** To be called from a touch or a key: browsers let no page sound before one. */
export async function unlock(): Promise<void> {
  const both = [context('bell'), context('ear')].filter((one) => one.state !== 'running');
  await Promise.all(both.map((one) => one.resume().catch(() => {})));
}

export async function route(where: Where, device: string): Promise<void> {
  await context(where).setSinkId?.(device).catch(() => {});
}

export function isBellBlocked(): boolean {
  return context('bell').state !== 'running';
}

/** Settles only once the browser allows sound. */
export async function unblockBell(): Promise<void> {
  if (isBellBlocked()) await context('bell').resume().catch(() => {});
}

function bellSource(cycle: Cycle): AudioBufferSourceNode {
  const at = context('bell');
  const source = at.createBufferSource();
  source.buffer = wave(at, cycle);
  source.connect(at.destination);
  return source;
}

let isChimeDue = false;

/** Heard once, beside whatever else sounds. Chimes that the browser held back become one. */
export async function chime(): Promise<void> {
  if (isChimeDue) return;
  isChimeDue = true;
  await unblockBell();
  isChimeDue = false;
  bellSource({ lengthS: 0.9, loud: 0.35, notes: ASKS }).start();
}

/** Repeats the chime softly, from one interval on, until the returned function is called. */
export function remind(): () => void {
  const source = bellSource({ lengthS: REMINDER_INTERVAL_S, loud: 0.18, notes: ASKS });
  source.loop = true;
  source.start(source.context.currentTime + REMINDER_INTERVAL_S);
  return () => source.stop();
}

/** Plays it over and over; `null` is silence. */
export function sound(tone: Tone | null) {
  if ((playing?.tone ?? null) === tone) return;
  playing?.source.stop();
  playing = null;
  if (tone === null) return;
  const at = context(WHERE[tone]);
  const source = at.createBufferSource();
  source.buffer = wave(at, CYCLES[tone]);
  source.loop = tone !== 'try';
  source.connect(at.destination);
  source.onended = () => {
    if (playing?.source === source) playing = null;
  };
  source.start();
  playing = { tone, source };
}

/** What sounds now, for whoever shows or checks it. */
export function sounding(): Tone | null {
  return playing?.tone ?? null;
}
