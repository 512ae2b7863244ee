<!-- Issues or revokes the key of a tracking app. A new key is gone when the dialog closes. -->
<script lang="ts">
  import type { Schemas } from '../contract';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { Requester } from '../state/requester.svelte';
  import { t } from '../words/i18n.svelte';
  import { TRACKERS_PATH } from './sharing.svelte';
  import { w } from './words';

  interface Props {
    tracker: Schemas['TrackerLine'];
    port: number | null;
    onclose: () => void;
  }

  /** OsmAnd fills these in. It calls the fourth `hdop`, but gives the accuracy in metres. */
  const OSMAND_FIELDS = 'lat={0}&lon={1}&timestamp={2}&accuracy={3}';
  let { tracker, port, onclose }: Props = $props();
  let issued = $state.raw<Schemas['TrackerKey'] | null>(null);
  const request = new Requester();
  const path = $derived(`${TRACKERS_PATH}/${tracker.id}/key`);
  const server = $derived(`http://${location.hostname}:${port}`);

  async function issue() {
    issued = await request.send<Schemas['TrackerKey']>(path, { method: 'POST' }) ?? issued;
  }

  async function revoke() {
    if (await request.send(path, { method: 'DELETE' })) onclose();
  }
</script>

{#snippet setting(name: 'server' | 'identifier' | 'osmand', value: string)}
  <label class="field">
    {w(name)}
    <input
      type="text" class="mono" readonly {value} data-field={name}
      onfocus={({ currentTarget }) => currentTarget.select()}
    />
  </label>
{/snippet}

<Dialog title="{w('app')} · {tracker.name}" testid="tracker-key" wide="form" {onclose}>
  {#if issued}
    <p class="note" role="status">{w('once')}</p>
    {@render setting('server', server)}
    {@render setting('identifier', issued.key)}
    <p class="quiet">{w('traccarHint')}</p>
    {@render setting('osmand', `${server}/?id=${issued.key}&${OSMAND_FIELDS}`)}
    <p class="quiet">{w('osmandHint')}</p>
  {:else}<p>{w(port === null ? 'appClosed' : 'appWhat')}</p>{/if}
  <Trouble text={request.trouble} />
  {#snippet actions()}
    <button type="button" onclick={onclose}>{t('dialog.close')}</button>
    {#if !issued && tracker.has_key}
      <button type="button" onclick={revoke} data-act="revoke">{w('revoke')}</button>
    {/if}
    {#if !issued && tracker.may_start && port !== null}
      <button type="button" class="primary" onclick={issue} data-act="issue">{w('issue')}</button>
    {/if}
  {/snippet}
</Dialog>
