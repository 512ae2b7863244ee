<!-- A run that has not reached all whom it should have: who was not, everybody again
     with one click, and the button that says at every console who sees to it. -->
<script lang="ts">
  import { minute } from '../alarms/words';
  import ShortActs from '../panels/ShortActs.svelte';
  import { siteName } from '../state/acts';
  import type { Run } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { ended } from '../words/ended';
  import { named } from '../words/i18n.svelte';
  import TaskRow from './TaskRow.svelte';
  import { w } from './words';

  const NOT_REACHED = ['failed', 'unknown', 'unreachable', 'expired'];

  let { site, run }: Run = $props();

  const names = $derived.by(() => {
    const rung = run.steps.filter(({ kind }) => kind !== 'message').flatMap((one) => one.targets);
    const reached = new Set(rung.filter(({ state }) => state === 'done').map((one) => one.person));
    const missed = rung.filter(({ person, state }) => (
      person !== undefined && !reached.has(person) && NOT_REACHED.includes(state)
    ));
    return [...new Set(missed.map(named))].join(w('comma'));
  });
</script>

<TaskRow
  title={ended(run)} icon="people" mode={run.mode} href={link.run(site, run.id)}
  data-testid="short-{run.id}" data-plan={run.plan}
>
  {#snippet detail()}
    {#if run.ended}{minute(run.ended.at_ms)}{/if}
    {siteName(site)} · {named(run)}
  {/snippet}
  {#if names}<p class="ellipsis" title={names}>{names}</p>{/if}
  <ShortActs {site} {run} isTask />
</TaskRow>
