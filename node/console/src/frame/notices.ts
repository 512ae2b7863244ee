// What the top bar says of the node, the site and the flood, the most important first. A notice
// cannot be closed while it is true.

import type { Component } from 'svelte';

import type { Level } from '../contract';
import type { IconName } from '../parts/Icon.svelte';
import { isAtRisk, isRecovering, RECOVERY_PATH, type Recovery } from '../recovery/contract';
import { WARNING_LEVELS, WARNINGS_PATH, type PublicWarning } from '../response/contract';
import { kindName } from '../response/kinds';
import { NUMERALS, POLL_INTERVAL_MS, responses } from '../response/responses';
import { actorName, siteName } from '../state/acts';
import { clock } from '../state/clock.svelte';
import { live } from '../state/live.svelte';
import { Polled } from '../state/polled.svelte';
import { link, where } from '../state/route.svelte';
import { session } from '../state/session.svelte';
import { tasks } from '../tasks/tasks.svelte';
import { sharing } from '../tracks/sharing.svelte';
import { called } from '../words/ended';
import { ago, named, said, span, t, word } from '../words/i18n.svelte';
import { hms, moment } from '../words/time';
import { w } from './words';

/** A reconnect within a moment is not worth a notice. */
const PATIENCE_MS = 2_500;
const MINUTE_MS = 60_000;
const SESSION_SOON_MS = 10 * MINUTE_MS;

export interface Notice {
  /** Also the test id of its chip. */
  id: string;
  title: string;
  /** Follows the title on the chip: an age, or how old the news is. */
  aside?: string;
  /** The classes of its chip. Both are for faults, and `alone` is the louder. */
  look?: 'fault' | 'alone';
  icon?: IconName;
  level?: Level;
  heading?: string;
  text?: string;
  /** `seen`: the node does not say when it began, so the console says when it first saw it. */
  since?: number | 'seen';
  links?: { title: string; href: string }[];
  details?: () => Promise<{ default: Component }>;
}

const recovery = new Polled<Recovery>(RECOVERY_PATH);
const warnings = new Polled<{ warnings: PublicWarning[] }>(WARNINGS_PATH);

/** Reads what the event stream does not carry, until the result is called. */
export function followNotices(): () => void {
  const stops = [
    responses.follow(['response', 'alarm'], POLL_INTERVAL_MS),
    warnings.follow(['warning'], POLL_INTERVAL_MS),
    // No event announces a backup or the progress of copies.
    recovery.follow([], POLL_INTERVAL_MS, () => MINUTE_MS),
    sharing.resume(),
  ];
  return () => {
    for (const stop of stops) stop();
    // The next person to sign in may have other rights.
    for (const polled of [responses, warnings, recovery]) polled.set(undefined);
  };
}

export function isNodeLost(): boolean {
  return live.link !== 'live' && (live.age === null ? live.tries > 0 : live.age > PATIENCE_MS);
}

const at = (ms: number) => moment(ms, clock.node);

/** In whole minutes, so that the chips beside it do not move with every second. */
function lasted(sinceMs: number): string {
  const ms = clock.node - sinceMs;
  const n = Math.floor(ms / MINUTE_MS);
  if (n < 1) return '';
  return n < 60 ? w('minutes', { n }) : span(ms);
}

/** How old an answer may be, if the node or the other sites cannot be heard. */
function asOf(polled: { error: unknown; ageMs: number }): string {
  const local = live.overview?.local_mode;
  const failedMs = polled.error === null ? null : clock.node - polled.ageMs;
  const ms = (local?.on ? local.since_ms : null) ?? (isNodeLost() ? live.clock : failedMs);
  return ms === null ? '' : w('asOf', { at: at(ms).slice(0, -':00'.length) });
}

function fault(name: 'suspect' | 'unrecorded' | 'storage' | 'lines' | 'quorum', icon: IconName) {
  return {
    id: `banner-${name}`, look: 'fault', icon, title: t(`banner.${name}`), since: 'seen',
    text: t(`banner.${name}What`, { why: said(live.overview?.storage_stopped ?? '') }),
  } satisfies Notice;
}

function* gravest(): Generator<Notice> {
  if (isNodeLost()) {
    const { age } = live;
    yield {
      id: 'banner-lost', look: 'alone', icon: 'broken', title: w('lost'), heading: t('banner.lost'),
      aside: age === null ? '' : w('asOf', { at: at(live.clock) }),
      text: age === null ? t('banner.lostNever') : t('banner.lostWhat', { age: span(age) }),
    };
  }
  if (live.overview === null) return;
  const { local_mode: local, unrecorded, storage_stopped, lines, site } = live.overview;
  if (local.on) {
    yield {
      id: 'banner-local', look: 'alone', icon: 'broken', title: w('local'),
      aside: lasted(local.since_ms ?? clock.node), since: local.since_ms ?? 'seen',
      heading: t('banner.local'), text: t('banner.localWhat'),
    };
  } else if (local.suspect) yield fault('suspect', 'alert');
  if (unrecorded) yield { ...fault('unrecorded', 'pen'), look: 'alone' };
  if (tasks.isSoundBlocked && !session.isViewer) {
    const text = t('app.soundBlocked');
    yield { id: 'sound-blocked', look: 'alone', icon: 'mute', title: w('sound'), text };
  }
  yield* emergencies();
  if (storage_stopped) yield fault('storage', 'disk');
  if (lines.length > 0 && lines.every((one) => one.state === 'down')) {
    yield { ...fault('lines', 'phone'), links: [{ title: w('see'), href: link.site(site) }] };
  }
}

function* emergencies(): Generator<Notice> {
  const n = live.calls?.live.filter((call) => call.emergency).length;
  if (n) {
    const links = [{ title: w('see'), href: link.calls }];
    yield { id: 'emergency-calls', icon: 'phone', title: w('emergencyCall', { n }), links };
  }
  const links = (live.emergencySites ?? []).map((one) => {
    const since = t('emergencyMode.since', { who: actorName(one), at: at(one.since_ms) });
    return { title: `${siteName(one.site)} · ${since}`, href: link.site(one.site) };
  });
  if (links.length > 0) {
    yield { id: 'banner-emergency-mode', icon: 'shield', title: t('emergencyMode.title'), links };
  }
}

/** The gravest response and public warning in force, and the response that alarms call for. */
function* declarations(): Generator<Notice> {
  const links = [{ title: w('see'), href: link.response }];
  const response = responses.value?.responses.find((one) => one.measures);
  if (response?.measures) {
    yield {
      id: 'response-badge', title: w(response.hazard, { level: NUMERALS[response.measures.level] }),
      aside: asOf(responses), text: siteName(response.site), since: response.since_ms, links,
    };
  }
  const inForce = (warnings.value?.warnings ?? [])
    .filter((one) => one.is_in_force && one.until_ms > clock.node);
  const warning = WARNING_LEVELS.flatMap((is) => inForce.filter(({ level }) => level === is)).pop();
  if (warning) {
    const { kind, level, area, text } = warning;
    yield {
      id: 'warning-badge', level, aside: asOf(warnings), text: `${area} · ${text}`, links,
      title: w('warning', { kind: kindName(kind), level: word('level', level) }),
    };
  }
  const proposed = responses.value?.proposed;
  if (proposed) {
    const title = w('proposed', { level: NUMERALS[proposed] });
    yield { id: 'response-proposed', icon: 'flag', title, aside: asOf(responses), links };
  }
}

/** The plans that run and that the page does not show. */
function* runs(): Generator<Notice> {
  const { route } = where;
  if (['board', 'wall', 'runs'].includes(route.at)) return;
  const others = live.running.filter(({ run }) => route.at !== 'run' || run.id !== route.run);
  if (others[0] === undefined) return;
  yield {
    id: 'meanwhile', icon: 'wave', title: t('runs.title'),
    aside: others.length === 1 ? called(others[0].run) : String(others.length),
    links: others.map(({ site, run }) => (
      { title: `${siteName(site)} ${called(run)}`, href: link.run(site, run.id) }
    )),
  };
}

function* lesserFaults(): Generator<Notice> {
  const look = 'fault';
  const links = live.sites.filter(({ health }) => health === 'cut').map((site) => ({
    title: w('lastHeard', { site: named(site), ago: ago(live.siteAge(site)) }),
    href: link.site(site.id),
  }));
  if (links.length > 0 && !live.overview?.local_mode.on) {
    yield { id: 'banner-cut', look, icon: 'broken', title: w('cut', { n: links.length }), links };
  }
  if (session.who && session.who.expires_ms - clock.node < SESSION_SOON_MS) {
    const text = t('banner.session', { at: hms(session.who.expires_ms) });
    yield { id: 'banner-session', icon: 'clock', title: w('session'), text };
  }
  if (live.overview?.quorum === false) {
    yield { ...fault('quorum', 'lock'), title: w('quorum'), heading: t('banner.quorum') };
  }
  const disk = { look, icon: 'disk', since: 'seen' } as const;
  if (recovery.value && isRecovering(recovery.value)) {
    const details = () => import('../recovery/RecoveryNotice.svelte');
    yield { ...disk, id: 'banner-recovery', title: w('recovery'), details };
  }
  if (recovery.value && isAtRisk(recovery.value.safety)) {
    const details = () => import('../recovery/DataSafety.svelte');
    yield { ...disk, id: 'banner-safety', title: w('safety'), details };
  }
}

/** Nobody's browser reports its position unnoticed. */
function* ownPosition(): Generator<Notice> {
  if (!sharing.isOn) return;
  const links = [{ title: w('see'), href: '#/positions' }];
  const notice = { id: 'sharing-position', icon: 'map', title: w('sharing'), links } as const;
  yield sharing.trouble ? { ...notice, look: 'fault', title: w('notSharing') } : notice;
}

/** `units` stand early, since nothing else tells of a picture that has begun to come. */
export function notices(units: Notice[] = []): Notice[] {
  return [...gravest(), ...ownPosition(), ...units, ...declarations(), ...lesserFaults(), ...runs()];
}
