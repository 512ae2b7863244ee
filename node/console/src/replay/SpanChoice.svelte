<!-- Chooses the span of the replay, by changing its address. -->
<script lang="ts">
  import Popover from '../parts/Popover.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import TimeField from '../search/TimeField.svelte';
  import { endOf, MINUTE_MS, startOf, toField } from '../search/times';
  import { clock } from '../state/clock.svelte';
  import { lastNight, replayLink, type Span } from './span';
  import { w } from './words';

  let { span }: { span: Span } = $props();

  let from = $derived(toField(span.fromMs));
  let until = $derived(toField(span.untilMs));
  let isRefused = $state(false);
  let open = $state(false);

  const lastHours = (hours: number) => (
    replayLink((Math.floor(clock.node / MINUTE_MS) - hours * 60) * MINUTE_MS, null, span.sites)
  );

  function choose(event: SubmitEvent) {
    event.preventDefault();
    const [fromMs = Infinity, untilMs = 0] = [startOf(from), endOf(until)];
    open = isRefused = fromMs >= Math.min(untilMs, clock.node);
    if (!isRefused) location.hash = replayLink(fromMs, untilMs, span.sites);
  }
</script>

<Popover label={w('span')} testid="replay-span" end bind:open>
  {#snippet button()}{w('span')}{/snippet}
  <p>
    <a class="button" href={lastHours(1)} data-testid="replay-hour">{w('lastHour')}</a>
    <a class="button" href={replayLink(...lastNight(clock.node), span.sites)}>{w('lastNight')}</a>
    <a class="button" href={lastHours(24)}>{w('lastDay')}</a>
  </p>
  <form onsubmit={choose}>
    <TimeField label={w('from')} name="from" bind:value={from} />
    <TimeField label={w('until')} name="until" bind:value={until} />
    {#if isRefused}<Trouble text={w('badSpan')} />{/if}
    <button class="primary">{w('show')}</button>
  </form>
  {#if span.sites.length > 0}
    <a class="button link" href={replayLink(span.fromMs, span.untilMs)}>{w('allSites')}</a>
  {/if}
</Popover>

<style>
  form {
    display: grid;
    gap: 0.6rem;
  }

  form :global(label) {
    display: grid;
  }
</style>
