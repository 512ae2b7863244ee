// What the node last said, and when. Only the event stream changes it: a click
// never does. Each event replaces what it names; nothing is guessed.

import type {
  Activation, Alarm, Awaiting, Calls, Camera, Conference, EmergencySite, Events, FactLine, Overview,
  Person, PhoneSeen, Question, SiteBoard, SitePeople, SiteSeen, Step, Zone,
} from '../contract';
import type { TalkEvent } from '../talk/contract';
import { correctsClock, leavesGap } from './catch-up';
import { changes } from './changes';
import { clock } from './clock.svelte';
import { withChange } from './overview';
import { changed } from './refresh';
import type { Heard } from './sse';

/** Journal lines kept on the page; older ones are on the node. */
const FACTS_MAX = 1_000;
/** A line this much older than the newest one, when it comes, came late. */
const LATE_MS = 30_000;

export type Link = 'connecting' | 'live' | 'lost';

export interface Line extends FactLine {
  late: boolean;
}

export interface BoardAt {
  board: SiteBoard;
  /** Browser's clock when it came. */
  at: number;
}

export interface Run {
  site: string;
  run: Activation;
}

/** A plan at a site that waits for a second person. */
export interface Half {
  site: string;
  half: Awaiting;
}

/** A question that a run waits for. */
export interface Asked extends Run {
  step: Step;
  question: Question;
}

export interface PersonAt {
  site: string;
  person: Person;
}

type Copies = Partial<Pick<Live, 'boards' | 'peopleOf'>>;

class Live {
  link = $state<Link>('connecting');
  /** When the link last carried a byte, heartbeats included. */
  heardAt = $state<number | null>(null);
  /** The how manyth try to reconnect, and when it is made. */
  tries = $state(0);
  nextTryAt = $state<number | null>(null);
  /** Why the node refused the stream, if it answered at all. */
  refused = $state<string | null>(null);
  /** The node let this window go for a newer one of the same session. */
  crowded = $state(false);

  overview = $state.raw<Overview | null>(null);
  overviewAt = $state(0);
  streamBeganAt = 0;
  boards = $state.raw<Record<string, BoardAt>>({});
  zones = $state.raw<Zone[] | null>(null);
  calls = $state.raw<Calls | null>(null);
  conferences = $state.raw<Conference[] | null>(null);
  peopleOf = $state.raw<Record<string, SitePeople>>({});
  cameras = $state.raw<Camera[] | null>(null);
  phone = $state.raw<PhoneSeen | null>(null);
  talk = $state.raw<TalkEvent | null>(null);
  alarms = $state.raw<Alarm[] | null>(null);
  emergencySites = $state.raw<EmergencySite[] | null>(null);
  /** Newest first. */
  facts = $state.raw<Line[] | null>(null);
  moreFacts = $state(false);
  hasFactGap = $state(false);

  /** The own site first, then as the directory has them. */
  sites: SiteSeen[] = $derived(
    [...this.overview?.sites ?? []].sort((a, b) => Number(b.here) - Number(a.here)),
  );
  #sitesById = $derived(new Map(this.sites.map((site) => [site.id, site])));
  here: SiteSeen | undefined = $derived(this.sites.find((site) => site.here));
  runs: Run[] = $derived(
    Object.values(this.boards).flatMap(({ board }) =>
      board.activations.map((run) => ({ site: board.site, run })),
    ),
  );
  /** The ids of the runs on the boards. Other runs can be read, but not acted on. */
  runIds: Set<string> = $derived(new Set(this.runs.map(({ run }) => run.id)));
  running: Run[] = $derived(this.runs.filter(({ run }) => run.ended === null).sort(urgent));
  ended: Run[] = $derived(
    this.runs
      .filter(({ run }) => run.ended !== null)
      .sort((a, b) => (b.run.ended?.at_ms ?? 0) - (a.run.ended?.at_ms ?? 0)),
  );

  /** What reached too few, for real, and nobody has taken charge of. */
  short: Run[] = $derived(
    this.runs.filter(({ run }) => (
      run.mode === 'real' && (run.unreached?.length ?? 0) > 0 && !run.taken
    )),
  );
  /** The most urgent run's first. */
  questions: Asked[] = $derived(
    this.running.flatMap(({ site, run }) => run.steps.flatMap((step) => (
      step.question !== null && step.state === 'waiting'
        ? [{ site, run, step, question: step.question }] : []
    ))),
  );

  /** Half launches whose time has not passed, by that node's clock. */
  halves: Half[] = $derived(
    Object.values(this.boards)
      .flatMap(({ board }) => (board.awaiting ?? []).map((half) => ({ site: board.site, half })))
      .filter(({ half }) => half.until_ms > clock.node)
      .sort((a, b) => a.half.until_ms - b.half.until_ms),
  );
  people: PersonAt[] = $derived(
    Object.values(this.peopleOf).flatMap(({ site, people }) => (
      people.map((person) => ({ site, person }))
    )),
  );

  /** Sites of which nobody here can tell whether a plan runs there. */
  unseen: SiteSeen[] = $derived(this.sites.filter(({ id, here, health }) => (
    !here && health !== 'no-node' && (health === 'cut' || this.boards[id]?.board.age_ms === null)
  )));

  site(id: string): SiteSeen | undefined {
    return this.#sitesById.get(id);
  }

  person(id: string): Person | undefined {
    return this.people.find(({ person }) => person.id === id)?.person;
  }

  zone(id: string): Zone | undefined {
    return this.zones?.find((zone) => zone.id === id);
  }

  zonesOf(site: string): Zone[] {
    return (this.zones ?? []).filter((zone) => zone.site === site);
  }

  /** How old what is shown of a site is. Our own and healthy ones stay as the node
   * said; in doubt, cut off or disconnected, the age grows by the second. */
  siteAge(site: SiteSeen): number | null {
    if (site.age_ms === null) return null;
    const grows = this.link !== 'live' || site.health === 'suspect' || site.health === 'cut';
    const since = Math.max(0, clock.now - this.overviewAt);
    return grows ? site.age_ms + since : site.age_ms;
  }

  /** Age of all that is shown; `null` before the first byte. */
  get age(): number | null {
    return this.heardAt === null ? null : Math.max(0, clock.now - this.heardAt);
  }

  /** The node's clock, which stands still while nothing is heard: what played then may have
   * ended since. */
  get clock(): number {
    return this.link === 'live' ? clock.node : clock.node - (this.age ?? 0);
  }

  /** A stream begins with events for every site, so what has an entry for each is copied once. */
  hear(events: Heard[]) {
    const copies: Copies = {};
    for (const event of events) this.#hear(event, copies);
    Object.assign(this, copies);
  }

  #show(overview: Overview, isFirst = false) {
    const before = this.overview;
    this.overview = overview;
    this.overviewAt = Date.now();
    const behindMs = this.overviewAt + clock.offset - overview.now_ms;
    if (correctsClock(behindMs, isFirst, this.overviewAt - this.streamBeganAt)) {
      clock.heardNode(overview.now_ms);
    }
    changes.overview(before, overview);
  }

  #hear(heard: Heard, copies: Copies) {
    const data: unknown = JSON.parse(heard.data);
    switch (heard.event) {
      case 'overview':
        this.#show(data as Events['overview'], true);
        break;
      case 'overview_change':
        if (this.overview) this.#show(withChange(this.overview, data as Events['overview_change']));
        break;
      case 'site': {
        const board = data as Events['site'];
        const boards = (copies.boards ??= { ...this.boards });
        changes.board(boards[board.site]?.board, board, this.site(board.site));
        boards[board.site] = { board, at: Date.now() };
        break;
      }
      case 'zones':
        this.zones = data as Events['zones'];
        break;
      case 'calls': {
        const before = this.calls;
        this.calls = data as Events['calls'];
        changes.calls(before, this.calls);
        break;
      }
      case 'conferences':
        this.conferences = data as Events['conferences'];
        break;
      case 'cameras':
        this.cameras = data as Events['cameras'];
        break;
      case 'phone':
        this.phone = data as Events['phone'];
        break;
      case 'talk':
        this.talk = data as Events['talk'];
        break;
      case 'alarms':
        this.alarms = (data as Events['alarms']).alarms;
        break;
      case 'emergency_mode':
        this.emergencySites = (data as Events['emergency_mode']).sites;
        break;
      case 'people': {
        const people = data as Events['people'];
        (copies.peopleOf ??= { ...this.peopleOf })[people.site] = people;
        break;
      }
      case 'journal':
        this.#lines(data as Events['journal']);
        break;
      case 'changed':
        changed((data as Events['changed']).topics);
        break;
      case 'crowded':
        this.crowded = true;
        break;
      case 'reset':
        this.forget();
        [copies.boards, copies.peopleOf] = [{}, {}];
        break;
      default:
        // A newer node may say more than this page knows.
        break;
    }
  }

  #lines({ facts, more }: Events['journal']) {
    this.hasFactGap ||= leavesGap(this.facts, { more });
    const known = new Map((this.facts ?? []).map((line) => [line.id, line]));
    const newest = this.facts?.[0]?.at_ms ?? null;
    for (const fact of facts) {
      if (known.has(fact.id)) continue;
      const late = newest !== null && newest - fact.at_ms > LATE_MS;
      known.set(fact.id, { ...fact, late });
    }
    const sorted = [...known.values()].sort(newestFirst);
    this.moreFacts ||= more || sorted.length > FACTS_MAX;
    this.facts = sorted.slice(0, FACTS_MAX);
  }

  forget() {
    this.overview = null;
    this.boards = {};
    this.zones = null;
    this.calls = null;
    this.conferences = null;
    this.peopleOf = {};
    this.cameras = null;
    this.phone = null;
    this.talk = null;
    this.alarms = null;
    this.emergencySites = null;
    this.facts = null;
    this.moreFacts = false;
    this.hasFactGap = false;
  }
}

/** Our clock shows; the order of causes breaks ties. */
function newestFirst(a: FactLine, b: FactLine): number {
  return b.at_ms - a.at_ms || b.seen - a.seen || b.depth - a.depth || seq(b) - seq(a);
}

function seq(line: FactLine): number {
  return Number(line.id.split('.').pop() ?? 0);
}

const LEVELS = ['red', 'orange', 'yellow', 'blue', 'clear'];
const MODES = ['real', 'test', 'drill'];

/** Real before drill, red before the rest, newest first. */
function urgent({ run: a }: Run, { run: b }: Run): number {
  return (
    MODES.indexOf(a.mode) - MODES.indexOf(b.mode)
    || LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level)
    || b.started_ms - a.started_ms
  );
}

export const live = new Live();
