<!-- The outside lines of the directory, each with the state that its site reports, and a test. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';

  import type { Schemas } from '../../contract';
  import ReadState from '../../forms/ReadState.svelte';
  import { Polled } from '../../state/polled.svelte';
  import { prefs } from '../../state/prefs.svelte';
  import { directory, may } from '../directory.svelte';
  import Section from '../Section.svelte';
  import MeasuredState from './MeasuredState.svelte';
  import { READ_INTERVAL_MS } from './outlet';
  import { SiteAnswers } from './site-answers.svelte';
  import TestDialog from './TestDialog.svelte';
  import { w } from './words';

  const PATH = '/api/v1/trunks';
  const list = new Polled<Schemas['TrunksAnswer']>(PATH);
  const far = new SiteAnswers<Schemas['TrunksAnswer']>(PATH);
  const own = $derived(new Set(directory.entries('trunk').map(({ id }) => id)));
  /** A gateway that only registers may be entered as an extension of this kind. */
  const gateways = $derived(directory.entries('extension').filter(({ id, before, after }) => (
    (after ?? before)?.['kind'] === 'trunk' && !own.has(id)
  )));
  const listed = $derived(new Set([...own, ...gateways.map(({ id }) => id)]));
  const farLines = $derived(
    list.value?.trunks.filter((one) => one.state === 'elsewhere' && listed.has(one.number)) ?? [],
  );
  const farCount = $derived(farLines.length);
  let tested = $state.raw<Schemas['Trunk'] | null>(null);

  function close() {
    if (tested?.state === 'elsewhere') void far.read(tested.site);
    tested = null;
    void list.read();
  }

  onMount(() => list.poll(() => READ_INTERVAL_MS));
  $effect(() => (
    farCount > 0 ? untrack(() => far.poll(() => farLines.map(({ site }) => site))) : undefined
  ));
</script>

{#snippet measured(line: Schemas['Trunk'] | undefined)}
  {#if line && line.state !== 'elsewhere'}
    {@const isAbsent = line.state === 'down' && !line.said && !line.checked_ms}
    <span title={line.said?.[prefs.lang]}>
      <MeasuredState
        state={isAbsent ? 'unregistered' : line.state} atMs={line.checked_ms ?? line.since_ms}
      />
    </span>
  {/if}
{/snippet}

{#if list.error !== null}<ReadState polled={list} />{/if}
<Section section="trunk" others={gateways}>
  {#snippet beside(entry)}
    {@const line = list.value?.trunks.find((one) => one.number === entry.id)}
    {#if line}
      {@const answer = line.state === 'elsewhere' ? far.bySite.get(line.site) : list.value}
      {#if typeof answer === 'string'}<span class="quiet">{w(answer)}</span>
      {:else}{@render measured(answer?.trunks.find((one) => one.number === entry.id))}{/if}
      {#if may.configure()}
        <button type="button" class="bare" onclick={() => (tested = line)} data-act="test">
          {w('test')}<span class="sr"> {line.name || line.number}</span>
        </button>
      {/if}
    {/if}
  {/snippet}
</Section>
{#if tested}
  <TestDialog
    name={tested.name || tested.number} path="{PATH}/{tested.number}/test" does="asks"
    onclose={close} failure={({ fault }: Schemas['TrunkTested']) => fault?.[prefs.lang] ?? null}
  />
{/if}
