<!-- The alarms of one station or one cause, acknowledged together. Unfolded, each shows its full
     text and can be shelved. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import AlarmPicture from '../alarms/AlarmPicture.svelte';
  import AlarmRow from '../alarms/AlarmRow.svelte';
  import PlanOffer from '../alarms/PlanOffer.svelte';
  import { age, minute, relation, trend, valueText, w as alarmWords } from '../alarms/words';
  import type { Task } from '../contract';
  import Trouble from '../parts/Trouble.svelte';
  import { siteName } from '../state/acts';
  import { acknowledge, alarmState, alarmText } from '../state/alarms';
  import { clock } from '../state/clock.svelte';
  import { live } from '../state/live.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { Requester } from '../state/requester.svelte';
  import { silenceOf } from '../state/station-status';
  import { stations } from '../state/stations.svelte';
  import { named, t } from '../words/i18n.svelte';
  import TaskRow from './TaskRow.svelte';
  import { w } from './words';

  interface Props {
    task: Task;
    /** Whether it polls its station. Far down a long list, the alarm's own text is enough. */
    isLive: boolean;
    hasPicture: boolean;
  }
  let { task, isLive, hasPicture }: Props = $props();

  const CAUSES_WITH_PAGE = ['tracker_sos', 'dyke_danger', 'patrol_missed'];
  const requester = new Requester();
  let unfolded = $state(false);
  const alarms = $derived(
    task.alarms.flatMap((id) => live.alarms?.find((one) => one.id === id) ?? []),
  );
  const [alarm] = $derived(alarms);
  const lasts = $derived(alarm?.cleared_ms === null);
  const watched = stations.watch(untrack(() => task.station));
  const status = $derived(isLive && lasts && task.level ? watched.status : undefined);
  const title = $derived(status?.passed && watched.station ? w('passed', {
    station: named({ name_zh: watched.station.name, name_en: watched.station.name_en }),
    where: relation(status.passed, true),
  }) : task.title[prefs.lang]);
  const silence = $derived(
    status && watched.station && silenceOf(watched.station, status, clock.node),
  );
  const facts = $derived(status
    ? [`${valueText(status)} ${trend(status).replace(/ .*/, '')}`, age(status.reading.at_ms)]
    : [
      siteName(task.site),
      alarm && !lasts ? alarmState(alarm) : minute(task.since_ms),
      ...alarms.length > 1 ? [w('alarms', { n: alarms.length })] : [],
    ]);
  /** The button acknowledges these too, so they must not stay folded. */
  const doubts = $derived(task.is_fault ? [] : alarms.slice(1).filter((one) => (
    one.level === null && one.cleared_ms === null
  )));
  const planned = $derived(alarms.find((one) => one.plan));
</script>

<TaskRow
  {title} icon={task.is_fault ? 'broken' : 'bell'} level={task.level} bind:unfolded
  data-testid="task-alarm-{task.alarms[0]}" data-cause={task.cause}
>
  {#snippet detail()}
    {facts.join(' · ')}
    {#if silence}<span class="fault">{alarmWords(silence)}</span>{/if}
  {/snippet}
  {#snippet action()}
    <!-- The second half of a double click would land on the row that has moved up. -->
    <button
      type="button" aria-disabled={requester.busy} data-testid="task-acknowledge"
      aria-label={t('alarms.acknowledgeOf', { site: siteName(task.site), text: title })}
      onclick={(event) => event.detail > 1 || requester.run(() => acknowledge(task.alarms))}
    >
      {t('alarms.acknowledge')}
    </button>
  {/snippet}
  <Trouble text={requester.trouble} />
  {#each doubts as one (one.id)}<p class="fault">{alarmText(one)}</p>{/each}
  {#if hasPicture && alarm}<AlarmPicture {alarm} />{/if}
  {#if unfolded}
    <ul>{#each alarms as one (one.id)}<AlarmRow alarm={one} />{/each}</ul>
  {:else if planned}<p class="quiet"><PlanOffer alarm={planned} /></p>
  {:else if task.order}<a href={task.action.page}>{t('alarms.order')}</a>
  {:else if CAUSES_WITH_PAGE.includes(task.cause ?? '')}
    <a href={task.action.page}>{alarmWords('view')}</a>
  {/if}
</TaskRow>

<style>
  p {
    display: flex;
    gap: 0.57rem;
  }
</style>
