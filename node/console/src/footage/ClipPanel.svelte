<!-- A stretch that is picked: its size, what a satellite makes it cost, and its export. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import { saveFile } from '../forms/saving';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { clock } from '../state/clock.svelte';
  import { Polled } from '../state/polled.svelte';
  import { Requester } from '../state/requester.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { span } from '../words/i18n.svelte';
  import { hms } from '../words/time';
  import { nearestTime, size, type Stretch } from './bar';
  import ClockField from './ClockField.svelte';
  import { CLIP_MAX_MS, pathOf, type Clip, type Source } from './contract';
  import { exported } from './fetching';
  import { w } from './words';

  interface Props {
    source: Source;
    picked: Stretch;
    atMs: number;
    onpick: (picked: Stretch | null) => void;
    onarrived: () => void;
  }
  let { source, picked, atMs, onpick, onarrived }: Props = $props();

  const FETCHING_INTERVAL_MS = 2_000;
  const ANSWER_TIMEOUT_MS = 30_000;
  const ENDS = [['from_ms', 'from'], ['until_ms', 'until']] as const;

  const [fetching, exporting] = [new Requester(), new Requester()];
  let exportedBytes = $state(0);
  let savedAs = $state('');
  let isCancelled = false;
  let wasMissing = false;

  const lengthMs = $derived(picked.until_ms - picked.from_ms);
  const problem = $derived(lengthMs <= 0 ? 'backwards' : lengthMs > CLIP_MAX_MS ? 'tooLong' : null);
  const path = $derived(pathOf(source, '/clip', picked));
  const estimate = $derived(new Polled<Clip>(path));
  const clip = $derived(estimate.value);
  const isFetching = $derived(clip?.is_fetching ?? false);

  $effect(() => {
    const [one, repeats] = [estimate, isFetching];
    if (problem !== null) return;
    return untrack(() => one.poll(() => (repeats || one.error ? FETCHING_INTERVAL_MS : null)));
  });

  $effect(() => {
    if (clip === undefined) return;
    if (wasMissing && clip.missing_bytes === 0) untrack(onarrived);
    wasMissing = clip.missing_bytes > 0;
  });

  function set(end: keyof Stretch, ms: number | null) {
    if (ms !== null) onpick({ ...picked, [end]: Math.min(ms, Math.floor(clock.node)) });
  }

  async function fetchClip() {
    const one = estimate;
    const answer = await fetching.send<Clip>(path, { method: 'POST', timeoutMs: ANSWER_TIMEOUT_MS });
    if (answer) one.set(answer);
  }

  async function exportClip(event: MouseEvent) {
    // A double click would begin and cancel it.
    if (event.detail > 1) return;
    isCancelled = exporting.busy;
    if (isCancelled) return;
    [exportedBytes, savedAs] = [0, ''];
    const goesOn = (bytes: number) => ((exportedBytes = bytes), !isCancelled);
    const file = await exporting.run(() => exported(source, picked, goesOn));
    if (file === null) return;
    saveFile(file);
    savedAs = file.name;
  }
</script>

<section class="card" aria-label={w('clip')} data-testid="footage-clip">
  {#each ENDS as [end, name] (end)}
    <div class="row">
      <label class="check grow">
        <span class="nowrap">{w(name)}</span>
        <ClockField
          label={w(name)} value={hms(picked[end])} testid="footage-{name}"
          onchange={(text) => set(end, nearestTime(picked[end], text))}
        />
      </label>
      <button type="button" onclick={() => set(end, atMs)} data-testid="footage-{name}-here">
        {w('here')}<span class="sr">{w(name)}</span>
      </button>
    </div>
  {/each}
  {#if problem}
    <Trouble text={w(problem)} />
  {:else if estimate.error}
    <ReadState polled={estimate} />
  {:else if clip === undefined}
    <p class="quiet">{w('estimating')}</p>
  {:else if clip.bytes === 0}
    <p>{w('emptyClip')}</p>
  {:else}
    <p data-testid="footage-size">{w('about', { length: span(lengthMs), size: size(clip.bytes) })}</p>
    {#if clip.missing_bytes > 0}
      {@const cost = { size: size(clip.missing_bytes), time: span(clip.seconds * 1_000) }}
      <p class="note" data-testid="footage-cost">
        <Icon name="satellite" size={14} />{w(isFetching ? 'fetching' : 'cost', cost)}
      </p>
      {#if isFetching}
        <progress
          max={clip.bytes} value={clip.bytes - clip.missing_bytes} aria-label={w('fetch')}
          data-testid="footage-progress"
        ></progress>
      {:else}
        <Trouble text={fetching.trouble ?? clip.failure?.[prefs.lang] ?? null} />
      {/if}
    {/if}
  {/if}
  <div class="row">
    {#if clip && clip.missing_bytes > 0 && !exporting.busy}
      <button
        type="button" class="primary" aria-disabled={isFetching || fetching.busy}
        onclick={() => isFetching || void fetchClip()} data-testid="footage-fetch"
      >{w('fetch')}</button>
    {:else if clip?.bytes || exporting.busy}
      <button type="button" class="primary" onclick={exportClip} data-testid="footage-export" data-staff>
        <Icon name="down" size={14} />{w(exporting.busy ? 'cancel' : 'export')}
      </button>
    {/if}
    <button type="button" onclick={() => onpick(null)}>{w('unpick')}</button>
  </div>
  {#if exporting.busy}
    <p class="num">{w('exporting', { size: size(exportedBytes) })}</p>
  {:else if savedAs}
    <p class="text" role="status" data-testid="footage-exported">{w('exported', { name: savedAs })}</p>
  {/if}
  <Trouble text={exporting.trouble && exportedBytes > 0 ? w('broken') : exporting.trouble} />
</section>

<style>
  progress {
    width: 100%;
    accent-color: var(--accent);
  }
</style>
