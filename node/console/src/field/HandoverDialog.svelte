<!-- Hands a link over: as a QR code, by SMS or through the clipboard. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  import { Writer } from '../forms/writer.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { siteName } from '../state/acts';
  import { clock } from '../state/clock.svelte';
  import { t, type Both } from '../words/i18n.svelte';
  import { toTheMinute } from '../words/time';
  import type { FieldLink } from './contract';
  import QrCode from './QrCode.svelte';
  import { w } from './words';

  /** The node may try its own gateway, and then those of two centres. */
  const SMS_TIMEOUT_MS = 75_000;

  interface Props {
    link: Pick<FieldLink, 'name' | 'person' | 'state' | 'way' | 'served_by'>;
    /** The link's own route. */
    path: string;
    url: string | null | undefined;
    texts: { to: string; outcome: string; why?: Both | null; sent: { at_ms: number } }[];
    /** What the link lets its holder do. */
    advice: string;
    testid: string;
    onsent: () => Promise<void>;
    onclose: () => void;
    /** Stands in place of an open link whose address is not known. */
    noAddress: Snippet;
    children?: Snippet;
  }

  let {
    link, path, url, texts, advice, testid, onsent, onclose, noAddress, children,
  }: Props = $props();
  const request = new Writer();
  let to = $state('');
  let copying = $state<'copy' | 'copied' | 'copyByHand'>('copy');
  let box = $state<HTMLInputElement>();

  async function copy() {
    box?.select();
    try {
      await navigator.clipboard.writeText(url ?? '');
      copying = 'copied';
    } catch {
      copying = 'copyByHand';
    }
  }

  async function text() {
    const body = { to: to.trim() || null };
    const options = { method: 'POST', body, timeoutMs: SMS_TIMEOUT_MS } as const;
    if (await request.writeOnce(body, `${path}/sms`, options)) await onsent();
  }
</script>

<Dialog title="{w('share')} · {link.name}" {testid} wide {onclose} onsubmit={text}>
  {@render children?.()}
  {#if link.state !== 'open'}<Trouble text={w('hasEnded')} />
  {:else if url}
    <QrCode text={url} label={w('code')} />
    <p class="quiet">
      {#if link.way === 'wifi'}{w('joinWifi', { site: siteName(link.served_by) })}{/if}
      {advice}
    </p>
    <div class="line">
      <input
        bind:this={box} type="text" class="mono" readonly value={url} aria-label={w('address')}
        data-field="url" onfocus={() => box?.select()}
        onkeydown={(event) => event.key === 'Enter' && event.preventDefault()}
      />
      <button type="button" onclick={copy} aria-live="polite" data-act="copy">{w(copying)}</button>
    </div>
    <div class="line">
      <input
        type="tel" autocomplete="off" bind:value={to} aria-label={w('number')} data-field="to"
        placeholder={link.person ? `${w('number')} · ${w('ownNumber')}` : w('number')}
      />
      <button type="submit" class="primary" aria-disabled={request.busy} data-act="sms">
        {w(request.busy ? 'smsLeaving' : 'sms')}
      </button>
    </div>
    <Trouble text={request.trouble} />
  {:else}{@render noAddress()}{/if}
  <div role="status" data-testid="field-texts">
    {#each texts as { to: number, outcome, why, sent }}
      {@const said = { to: number, at: toTheMinute(sent.at_ms, clock.node) }}
      {#if outcome === 'sent'}<p class="num">{w('smsSent', said)}</p>
      {:else if outcome === 'failed'}
        <p class="note tone-fault">{w('smsFailed', { ...said, why: why ?? '' })}</p>
      {:else}<p class="note tone-fault">{w('smsUnknown', said)}</p>{/if}
    {/each}
  </div>
  {#snippet actions()}
    <button type="button" onclick={onclose} data-first>{t('dialog.close')}</button>
  {/snippet}
</Dialog>

<style>
  .line {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(6rem, auto);
    gap: 0.5rem;
  }
</style>
