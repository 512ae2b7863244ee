<!-- Whether a camera is being recorded, and the key that has it recorded by hand. Only footage that
     was just written makes it say so. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { clock } from '../state/clock.svelte';
  import { Polled } from '../state/polled.svelte';
  import { Requester } from '../state/requester.svelte';
  import { toTheMinute } from '../words/time';
  import { pathOf, type ByHand, type Times } from './contract';
  import { w } from './words';

  let { camera }: { camera: string } = $props();

  const MINUTES = 30;
  const POLL_INTERVAL_MS = 10_000;
  /** After a press, until the site has heard of it. */
  const EAGER_INTERVAL_MS = 2_000;
  const RECENT_MS = 8_000;

  const byHand = new Polled<ByHand>(() => pathOf({ camera }, '/request'));
  const recent = new Polled<Times>(() => pathOf({ camera }, '', { from_ms: clock.node - RECENT_MS }));
  const request = new Requester();
  let stopLooking = () => {};
  const when = $derived(byHand.value?.when);
  const untilMs = $derived(byHand.value?.until_ms ?? 0);
  const isByHand = $derived(untilMs > clock.node);
  const standing = $derived.by(() => {
    if (when === 'never') return 'when.never';
    if (recent.error || recent.value?.is_current === false) return 'recordingUnknown';
    return recent.value && (recent.value.stretches.some((one) => !one.gap) ? 'recording' : 'notRecording');
  });

  function look(eagerUntilMs: number) {
    stopLooking();
    stopLooking = recent.poll(() => (clock.now < eagerUntilMs ? EAGER_INTERVAL_MS : POLL_INTERVAL_MS));
  }

  onMount(() => {
    const stop = byHand.poll(() => POLL_INTERVAL_MS);
    look(0);
    return () => (stop(), stopLooking());
  });

  async function change(event: MouseEvent) {
    // A double click would start and stop it.
    if (event.detail > 1) return;
    const body = { minutes: isByHand ? 0 : MINUTES };
    look(clock.now + 2 * RECENT_MS);
    const answer = await request.send<ByHand>(pathOf({ camera }, '/request'), { method: 'PUT', body });
    if (answer) byHand.set(answer);
  }
</script>

{#if standing}
  <span class="tag" class:tone-strong={standing === 'recording'} data-testid="footage-recording" data-state={standing}>
    {#if standing === 'recording'}<Icon name="record" size={14} />{/if}{w(standing)}
  </span>
{/if}
{#if isByHand}<span class="quiet">{w('recordingUntil', { at: toTheMinute(untilMs, clock.node) })}</span>{/if}
{#if when === 'events'}
  <button type="button" aria-disabled={request.busy} onclick={change} data-testid="footage-record" data-staff>
    <Icon name={isByHand ? 'stop' : 'record'} size={14} />
    {isByHand ? w('stopRecording') : w('record', { n: MINUTES })}
  </button>
{/if}
<Trouble text={request.trouble} />

<style>
  span {
    align-self: center;
  }
</style>
