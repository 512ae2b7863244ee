// What waits for a person: alarms that nobody has acknowledged, questions, runs that did not
// reach everybody, missed emergency calls. Every window sounds for them and counts them in its
// title, whatever it shows. Only sites at which the person may act count.

import type { Session } from '../contract';
import { t, type Key } from '../words/i18n.svelte';
import { groupKey, mayAcknowledge, needsAttention } from './alarms';
import { live, type Asked } from './live.svelte';
import { session } from './session.svelte';

/** The highest first; an administrator answers nothing. */
const RANKS = ['commander', 'chief_dispatcher', 'dispatcher', 'site_duty'];

/** As the node's table of rights has it: whom it asks, or a higher role, at that site. */
function mayAnswer(who: Session | null, { site, question }: Asked): boolean {
  const asked = RANKS.indexOf(question.by);
  return (who?.roles ?? []).some(({ role, sites }) => {
    const rank = RANKS.indexOf(role);
    return rank >= 0 && rank <= asked && (sites === 'all' || sites.includes(site));
  });
}

function own<T extends { site: string }>(all: T[]): T[] {
  return all.filter((one) => mayAcknowledge(session.who, one));
}

class Attention {
  #alarms = $derived(own(live.alarms ?? []).filter(needsAttention));
  missed = $derived(own(live.calls?.missed ?? []));
  /** The node does not say at which sites the calls beyond its list were missed. */
  missedMore = $derived(live.calls?.missed_more ?? 0);
  short = $derived(own(live.short));
  questions = $derived(own(live.questions));
  halves = $derived(own(live.halves));

  /** One id for each thing that sounds. A question does so only for those who may answer it. */
  ids: string[] = $derived([
    ...this.#alarms.map(groupKey),
    ...this.missed.map(({ id }) => `missed/${id}`),
    ...this.short.map(({ run }) => `short/${run.id}`),
    ...this.questions
      .filter((one) => mayAnswer(session.who, one))
      .map(({ run, step }) => `question/${run.id}/${step.id}`),
  ]);

  get titleParts(): string[] {
    const counts: [string, Key, number][] = [
      ['?', 'app.titleAsks', this.questions.length],
      ['!', 'app.titleMissed', this.missed.length + this.missedMore],
      ['!', 'app.titleAlarms', this.#alarms.length],
      ['!', 'app.titleShort', this.short.length],
    ];
    return counts.flatMap(([mark, key, n]) => (n > 0 ? [`${mark} ${t(key, { n })}`] : []));
  }
}

export const attention = new Attention();
