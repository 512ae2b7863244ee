<!-- Finds a site's cameras, asks one for its channels, and fills in the form of a new camera. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import Dialog from '../../parts/Dialog.svelte';
  import Layout from '../../parts/Layout.svelte';
  import Trouble from '../../parts/Trouble.svelte';
  import { live } from '../../state/live.svelte';
  import { prefs } from '../../state/prefs.svelte';
  import { Requester } from '../../state/requester.svelte';
  import { named, t } from '../../words/i18n.svelte';
  import { directory } from '../directory.svelte';
  import EntryDialog from '../EntryDialog.svelte';
  import type { Edit } from '../schema';
  import { ANSWER_TIMEOUT_MS, type Described, type Found } from './contract';
  import { cameraFields } from './onvif';
  import { w } from './words';

  let { onclose }: { onclose: () => void } = $props();
  const describing = new Requester();
  const login = $state({ address: '', user: '', password: '' });
  let searching = $state.raw(new Requester());
  let site = $state(live.here?.id ?? '');
  let found = $state.raw<Found | null>(null);
  let described = $state.raw<{ site: string; device: Described } | null>(null);
  let adding = $state.raw<Edit | null>(null);
  let userField = $state<HTMLElement>();
  const schema = $derived(directory.schemas['camera']);
  const post = (body: object) => ({ method: 'POST', body, timeoutMs: ANSWER_TIMEOUT_MS } as const);
  const entryWith = (at: string, url: string) => directory.entries('camera').find(({ after }) => (
    after?.['url'] === url && after['site'] === at
  ));

  async function search() {
    const own = new Requester();
    [searching, found] = [own, null];
    const answer = await own.send<Found>('/api/v1/onvif/searches', post({ site }));
    if (searching === own) found = answer;
  }

  function choose(address: string) {
    // One camera's password is not offered to another by a slip.
    [login.address, login.password, described] = [address, '', null];
    userField?.focus();
  }

  async function describe() {
    const [at, address, user] = [site, login.address.trim(), login.user.trim()];
    if (describing.busy) return;
    described = null;
    const body = { site: at, address, ...user && { user, password: login.password } };
    const device = await describing.send<Described>('/api/v1/onvif/descriptions', post(body));
    described = device && { site: at, device };
  }

  $effect(() => {
    void site;
    untrack(() => void search());
  });
</script>

<Dialog title={w('search')} testid="onvif-dialog" wide="form" {onclose} onsubmit={() => void describe()}>
  <Layout>
    <div class="row">
      <select bind:value={site} aria-label={w('site')} data-first data-testid="onvif-site">
        {#each live.sites as one (one.id)}<option value={one.id}>{named(one)}</option>{/each}
      </select>
      <button
        type="button" aria-disabled={searching.busy} onclick={() => searching.busy || void search()}
        data-testid="onvif-search"
      >
        {w('searchGo')}
      </button>
      <span class="quiet grow" role="status">
        {#if searching.busy}{w('searching')}
        {:else if found}{w(found.cameras.length > 0 ? 'found' : 'noneFound', { n: found.cameras.length })}{/if}
      </span>
    </div>
    <Trouble text={searching.trouble} />
    {#if found?.cameras.length}
      <ul class="found" data-testid="onvif-found">
        {#each found.cameras as camera (camera)}
          <li class="line">
            <span class="grow text"><b>{camera.name}</b> {camera.hardware}</span>
            <span class="quiet text">{camera.address}</span>
            {#if camera.camera}<span class="tag">{w('added')}</span>{/if}
            <button
              type="button" class:on={camera.address === login.address} data-act="choose"
              onclick={() => choose(camera.address)}
            >
              {w('choose')}<span class="sr"> {camera.address}</span>
            </button>
          </li>
        {/each}
      </ul>
    {/if}
    <div class="row login">
      <label class="field grow">
        {w('address')}
        <input type="text" autocomplete="off" bind:value={login.address} data-testid="onvif-address" />
      </label>
      <label class="field">
        {w('user')}
        <input
          bind:this={userField} type="text" autocomplete="off" bind:value={login.user}
          data-testid="onvif-user"
        />
      </label>
      <label class="field">
        {w('password')}
        <input
          type="password" autocomplete="new-password" bind:value={login.password}
          data-testid="onvif-password"
        />
      </label>
      <button type="submit" class="primary" aria-disabled={describing.busy} data-testid="onvif-describe">
        {w('describe')}
      </button>
    </div>
    <p class="quiet">{w('loginOnce')}</p>
    <Trouble text={describing.trouble} />
    {#if described}
      {@const { site: at, device } = described}
      <section data-testid="onvif-channels">
        <h3 class="text">{device.maker} {device.model} <span class="quiet">{device.firmware}</span></h3>
        {#each device.remarks as remark (remark)}<p class="note">{remark[prefs.lang]}</p>{/each}
        {#each device.channels as channel (channel)}
          {@const entry = entryWith(at, channel.url)}
          {@const after = cameraFields(at, device.address, channel)}
          <div class="line">
            <span class="grow text"><b>{channel.name}</b> <span class="quiet">{channel.url}</span></span>
            <span class="num">
              {channel.codec}{channel.width ? ` ${channel.width}×${channel.height}` : ''}
            </span>
            {#if channel.second_url}<span class="tag">{w('second')}</span>{/if}
            {#if channel.has_sound}<span class="tag">{w('sound')}</span>{/if}
            {#if channel.steers}
              <span class="tag">{w('steers')} · {w('presets', { n: channel.presets.length })}</span>
            {/if}
            {#if entry}
              <span class="tag tone-strong" data-testid="onvif-added">
                {w(entry.before ? 'added' : 'drafted')} · {w('cameraId', { id: entry.id })}
              </span>
            {:else}
              <button
                type="button" data-act="add"
                onclick={() => (adding = { section: 'camera', id: '', before: null, after })}
              >
                {w('add')}<span class="sr"> {channel.name}</span>
              </button>
            {/if}
          </div>
        {/each}
      </section>
    {/if}
  </Layout>
  {#snippet actions()}<button type="button" onclick={onclose}>{t('dialog.close')}</button>{/snippet}
</Dialog>
{#if adding && schema}
  <EntryDialog {schema} entry={adding} focus="name" onclose={() => (adding = null)} />
{/if}

<style>
  .found {
    position: relative;
    max-height: 14rem;
    overflow: auto;
  }

  .login {
    align-items: end;
  }

  .login .grow {
    flex-basis: 16rem;
  }
</style>
