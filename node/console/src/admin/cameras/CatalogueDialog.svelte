<!-- A device's channels. Those that are chosen become cameras at once, without the draft. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';

  import ReadState from '../../forms/ReadState.svelte';
  import Dialog from '../../parts/Dialog.svelte';
  import Layout from '../../parts/Layout.svelte';
  import Trouble from '../../parts/Trouble.svelte';
  import { Polled } from '../../state/polled.svelte';
  import { prefs } from '../../state/prefs.svelte';
  import { Requester } from '../../state/requester.svelte';
  import { t } from '../../words/i18n.svelte';
  import { dateAndTime } from '../../words/time';
  import { may } from '../directory.svelte';
  import { Catalogue } from './catalogue.svelte';
  import ChannelTable from './ChannelTable.svelte';
  import { ANSWER_TIMEOUT_MS, type Channels, type Device } from './contract';
  import { w } from './words';

  interface Props {
    site: string;
    device: Device;
    /** Reads the device's state again. */
    onread: () => Promise<void>;
    onclose: () => void;
  }

  const TYPING_DELAY_MS = 250;

  let { site, device, onread, onclose }: Props = $props();
  const catalogue = untrack(() => new Catalogue(site, device.id));
  const { adoption, chosen } = catalogue;
  const page = new Polled<Channels>(() => catalogue.pagePath);
  const refreshing = new Requester();
  /** The catalogue's time when the device was asked for a new one. */
  let askedAtMs = $state<number | null>(null);
  let isAskedToConfirm = $state(false);
  let shownPath = $state('');
  const listedMs = $derived(device.catalog?.at_ms ?? 0);
  /** A page may be large and its link thin, so it is read again only when this changes. */
  const revision = $derived([listedMs, device.channels, device.cameras, device.state].join());
  const isCurrent = $derived(shownPath === catalogue.pagePath && page.error === null);
  const trouble = $derived(adoption.trouble ?? refreshing.trouble);
  const model = $derived([device.manufacturer, device.model, device.firmware].join(' ').trim());

  async function read() {
    const path = catalogue.pagePath;
    await page.read();
    if (path === catalogue.pagePath) shownPath = path;
  }

  function narrowed() {
    [catalogue.starts, isAskedToConfirm] = [[], false];
  }

  async function adopt(all: boolean) {
    [isAskedToConfirm, askedAtMs] = [false, null];
    await (all ? catalogue.adoptFound() : catalogue.adoptChosen());
    await Promise.all([read(), onread()]);
  }

  function adoptAll({ detail }: MouseEvent) {
    if (detail > 1 || adoption.busy || !isCurrent || !page.value?.total) return;
    if (isAskedToConfirm) void adopt(true);
    else isAskedToConfirm = true;
  }

  async function refresh() {
    const options = { method: 'POST', body: { site }, timeoutMs: ANSWER_TIMEOUT_MS } as const;
    const before = listedMs;
    askedAtMs = await refreshing.send(`${catalogue.path}/refresh`, options) === null ? null : before;
  }

  $effect(() => {
    void [catalogue.pagePath, revision];
    const timer = setTimeout(read, untrack(() => page.value) ? TYPING_DELAY_MS : 0);
    return () => clearTimeout(timer);
  });

  onMount(() => () => (catalogue.isClosed = true));
</script>

<Dialog title={w('catalogue', { name: device.name })} testid="catalogue" wide="form" {onclose}>
  <Layout>
    <dl class="facts row">
      <div><dt>{w('state')}</dt><dd class:fault={device.state !== 'online'}>{w(device.state)}</dd></div>
      {#if model}<div><dt>{w('maker')}</dt><dd class="text">{model}</dd></div>{/if}
      {#if device.address}
        <div>
          <dt>{w('registeredFrom')}</dt>
          <dd class="num">{device.address} {device.transport?.toUpperCase()}</dd>
        </div>
      {/if}
      {#if listedMs}<div><dt>{w('listedAt')}</dt><dd class="num">{dateAndTime(listedMs)}</dd></div>{/if}
    </dl>
    <Trouble text={device.why?.[prefs.lang] ?? null} />
    {#if device.catalog?.is_whole === false}
      {@const { received, total } = device.catalog}
      <Trouble text={w('partial', { received, total: total ?? '?' })} />
    {/if}
    <div class="row">
      <input
        type="search" maxlength="64" bind:value={catalogue.words} oninput={narrowed}
        placeholder={w('find')} aria-label={w('find')} data-first data-testid="channel-search"
      />
      <label class="check">
        <input type="checkbox" bind:checked={catalogue.isOnlyNew} onchange={narrowed} />{w('onlyNew')}
      </label>
      <span class="quiet grow" role="status" data-testid="channel-count">
        {page.value ? w('found', { n: page.value.total }) : ''}
      </span>
      {#if catalogue.starts.length > 0 || page.value?.next}
        {@const next = isCurrent ? page.value?.next : null}
        <button
          type="button" aria-disabled={catalogue.starts.length === 0}
          onclick={() => (catalogue.starts = catalogue.starts.slice(0, -1))}
        >
          {w('previous')}
        </button>
        <button
          type="button" aria-disabled={!next} data-testid="channel-next"
          onclick={() => next && (catalogue.starts = [...catalogue.starts, next])}
        >
          {w('next')}
        </button>
      {/if}
    </div>
    <ReadState polled={page} />
    {#if page.value}
      {#key shownPath}<ChannelTable channels={page.value.channels} {chosen} />{/key}
    {/if}
  </Layout>
  {#snippet actions()}
    {#if trouble !== null}<div class="trouble"><Trouble text={trouble} /></div>{/if}
    <div class="grow outcome" role="status" data-testid="catalogue-outcome">
      {#if adoption.busy}{w('adopting', { n: catalogue.adopted ?? 0 })}
      {:else if askedAtMs === listedMs}{w('refreshing')}
      {:else if catalogue.adopted}{w('adopted', { n: catalogue.adopted })}{/if}
    </div>
    <button type="button" onclick={onclose}>{t('dialog.close')}</button>
    {#if may.configure()}
      <button
        type="button" aria-disabled={refreshing.busy} onclick={() => void refresh()}
        data-testid="catalogue-refresh"
      >
        {w('refresh')}
      </button>
      <button
        type="button" class:urgent={isAskedToConfirm} onclick={adoptAll} data-testid="adopt-all"
        aria-disabled={adoption.busy || !isCurrent || !page.value?.total}
      >
        {w(isAskedToConfirm ? 'adoptSure' : 'adoptAll')}
      </button>
      <button
        type="button" class="primary" aria-disabled={adoption.busy || chosen.size === 0}
        onclick={() => chosen.size > 0 && void adopt(false)} data-testid="adopt-chosen"
      >
        {w('adopt', { n: chosen.size })}
      </button>
    {/if}
  {/snippet}
</Dialog>

<style>
  .trouble {
    flex: 1 0 100%;
  }

  .outcome {
    flex-basis: 12rem;
    align-self: center;
  }
</style>
