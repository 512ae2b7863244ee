<!-- Imports a file of map data. Nothing is uploaded before the declaration, and nothing is saved
     before the preview. -->
<script lang="ts">
  import { onDestroy, tick } from 'svelte';

  import type { Schemas } from '../contract';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { Requester } from '../state/requester.svelte';
  import { said, t } from '../words/i18n.svelte';
  import DetailFields from './DetailFields.svelte';
  import { FileImport, WRITE_TIMEOUT_MS, type Details, type Options } from './import.svelte';
  import OptionFields from './OptionFields.svelte';
  import { size, w } from './words';

  type Receipt = Schemas['LayerReceipt'];

  let { list, onclose }: { list: Schemas['MapLayers']; onclose: (saved?: Receipt) => void } = $props();
  let isDeclared = $state(false);
  let job = $state.raw<FileImport | null>(null);
  let fields = $state.raw<string[]>([]);
  let options = $state<Options>({ grid: null, encoding: null, name_field: null, part: null });
  let details = $state<Details>({ name: '', source: '', approval: '', copy_to: [] });
  const saving = new Requester();
  const progress = $derived(job?.progress);
  const preview = $derived(job?.busy ? null : progress?.preview);
  const percent = $derived(Math.floor(100 * (progress?.received ?? 0) / (job?.file.size || 1)));
  const replace = $derived(list.layers.some((one) => one.name === details.name.trim()));
  /** A warning and its confirmation hold for one file and one layer. */
  const subject = $derived(`${preview?.sha256} ${details.name}`);
  let sent = $state({ subject: '', isConfirmed: false });
  const isInUse = $derived(saving.code === 'layer-in-use');
  /** Tiles are not drawn below their lowest zoom level, and the picture is about one tile large. */
  const lacksOverview = $derived.by(() => {
    const [west = 0, south = 0, east = 0, north = 0] = preview?.bounds ?? [];
    return Math.max(east - west, north - south) * 2 ** (preview?.zooms?.[0] ?? 0) > 360;
  });

  async function convert() {
    const focused = document.activeElement;
    await job?.preview(options);
    fields = progress?.preview?.features?.fields ?? fields;
    // A list loses the focus while it is disabled.
    await tick();
    if (focused instanceof HTMLElement && document.activeElement === document.body) focused.focus();
  }

  function choose(file: File | undefined) {
    if (!file) return;
    job = new FileImport(file);
    details.name = file.name.replace(/\.\w+$/, '');
    void convert();
  }

  async function save() {
    if (!job || !preview || saving.busy) return;
    if (sent.subject !== subject) sent = { subject, isConfirmed: false };
    const body = { details, replace, confirmed: sent.isConfirmed };
    const request = { method: 'POST', body, timeoutMs: WRITE_TIMEOUT_MS } as const;
    const saved = await saving.send<Receipt>(`${job.path}/save`, request);
    if (saved) onclose(saved);
  }

  onDestroy(() => job?.end());
</script>

<Dialog
  title={job?.file.name ?? w('import')} testid="layer-import" wide={job ? 'form' : true}
  onclose={() => onclose()} onsubmit={() => void save()}
>
  {#if !job}
    <label>
      <input type="checkbox" bind:checked={isDeclared} data-testid="layer-declare" data-first />
      <b>{w('declare')}</b>
    </label>
    <p class="quiet">{w('declareWhy')}</p>
    <input
      type="file" disabled={!isDeclared} aria-label={w('file')} data-testid="layer-file"
      onchange={({ currentTarget }) => choose(currentTarget.files?.[0])}
    />
    <p class="quiet">{w('formats')}</p>
    {#if !list.has_gdal}<p class="note tone-plain">{w('noGdal')}</p>{/if}
  {:else}
    <div class="halves">
      <div class="half">
        {#if preview}
          {@const { kind, bounds, features, zooms } = preview}
          <div class="picture">
            {#await import('../map/LayerPreview.svelte') then { default: Picture }}
              <Picture {kind} {bounds} url="{job.path}/preview?v={preview.sha256}" />
            {:catch}<Trouble text={t('request.unanswered')} />{/await}
          </div>
          <div role="status" data-testid="layer-summary">
            {#if progress?.caution}<p class="note tone-strong">{said(progress.caution)}</p>{/if}
            <p>{preview.format} · {preview.grid} · {size(preview.bytes)}</p>
            <p class="num quiet">
              {bounds[0]?.toFixed(4)}–{bounds[2]?.toFixed(4)}°E
              {bounds[1]?.toFixed(4)}–{bounds[3]?.toFixed(4)}°N
              {#if zooms}· {w('zooms', { range: zooms.join('–') })}{/if}
            </p>
            {#if lacksOverview}<p><b>{w('lacksOverview')}</b></p>{/if}
            {#if features}
              {@const { points, lines, polygons, skipped, names } = features}
              <p>{w('counts', { points, lines, polygons })}</p>
              <p class="quiet">{names.join(' · ') || w('unnamed')}</p>
              {#if skipped > 0}<p class="fault">{w('skipped', { n: skipped })}</p>{/if}
            {/if}
            {#if preview.is_approximate}<p><b>{w('isApproximate')}</b></p>{/if}
          </div>
        {:else}
          <div class="picture waiting" role="status">
            {#if job.busy}
              {w(percent < 100 ? 'uploading' : 'converting', { n: percent })}
            {:else if job.trouble}
              <Trouble text={job.trouble} />
              <button type="button" onclick={() => void convert()}>{w('again')}</button>
            {:else}<Trouble text={said(progress?.failure ?? '')} />{/if}
          </div>
        {/if}
      </div>
      <div class="half">
        <OptionFields
          bind:options parts={progress?.parts ?? []} {fields} disabled={job.busy}
          onchange={() => void convert()}
        />
        <DetailFields bind:details bytes={preview?.bytes ?? job.file.size} />
        {#if sent.subject === subject}
          <Trouble text={saving.trouble} />
          {#if isInUse}
            <label>
              <input type="checkbox" bind:checked={sent.isConfirmed} data-testid="layer-confirm" />
              <b>{w('replaceAnyway')}</b>
            </label>
          {/if}
        {/if}
      </div>
    </div>
  {/if}
  {#snippet actions()}
    <button type="button" onclick={() => onclose()}>{t('dialog.cancel')}</button>
    <button
      type="submit" class="primary" aria-disabled={!preview || saving.busy} data-testid="layer-save"
    >
      {w(replace && !saving.busy ? 'replace' : 'save')}
    </button>
  {/snippet}
</Dialog>

<style>
  .halves {
    display: flex;
    flex-wrap: wrap;
    gap: 1rem;
  }

  .half {
    display: grid;
    flex: 1 1 18rem;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: 0.5rem;
    overflow-wrap: anywhere;
  }

  .half:first-child {
    flex-grow: 3;
  }

  .picture {
    position: relative;
    display: grid;
    height: 20rem;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    overflow: hidden;
  }

  .waiting {
    place-content: center;
    gap: 0.5rem;
    padding: var(--pad);
  }
</style>
