<!-- One site's ways out for messages. Like passwords, they are in no draft and count at once. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import type { Schemas } from '../../contract';
  import FormDialog from '../../forms/FormDialog.svelte';
  import ReadState from '../../forms/ReadState.svelte';
  import Trouble from '../../parts/Trouble.svelte';
  import { siteName } from '../../state/acts';
  import { live } from '../../state/live.svelte';
  import { Polled } from '../../state/polled.svelte';
  import { Requester } from '../../state/requester.svelte';
  import { directory, LONG_TIMEOUT_MS } from '../directory.svelte';
  import EntryDialog from '../EntryDialog.svelte';
  import type { Edit } from '../schema';
  import { w as common } from '../words';
  import MeasuredState from './MeasuredState.svelte';
  import { atSite, failureOf, OUTLETS_PATH, pathOf, titleOf, type Outlet } from './outlet';
  import { FAR_READ_INTERVAL_MS, READ_INTERVAL_MS } from './outlet';
  import OutletDialog from './OutletDialog.svelte';
  import TestDialog from './TestDialog.svelte';
  import { TOPICS, w } from './words';

  const CHANNELS = ['sms', 'mail', 'robot', 'webhook', 'cap'] as const;
  let { site }: { site: string } = $props();
  const list = new Polled<Schemas['OutletsAnswer']>(() => atSite(OUTLETS_PATH, site));
  const outlets = $derived(list.value?.outlets ?? []);
  const recipientSchema = $derived(directory.schemas['recipient']);
  let edited = $state.raw<{ channel: Outlet['channel']; outlet: Outlet | null } | null>(null);
  let testedId = $state<string | null>(null);
  const tested = $derived(outlets.find((one) => one.id === testedId));
  let removed = $state.raw<{ outlet: Outlet; request: Requester } | null>(null);
  let recipient = $state.raw<Edit | null>(null);
  let silent = $state.raw<string[]>([]);

  function lacksRecipient({ name, channel }: Outlet): boolean {
    const names = ({ after }: Edit) => after?.['channel'] === channel && after['address'] === name;
    return name !== '' && directory.isLoaded('recipient')
      && !directory.entries('recipient').some(names);
  }

  function addRecipient({ name, channel }: Outlet) {
    const after = { name, channel, address: name };
    recipient = { section: 'recipient', id: '', before: null, after };
  }

  function close(): Promise<void> {
    [edited, testedId, removed, recipient] = [null, null, null, null];
    return list.read();
  }

  /** A test is offered at once. */
  function saved(id: string, answer: Schemas['OutletSaved']) {
    silent = answer.silent;
    void close();
    testedId = id;
  }

  async function remove() {
    const options = { method: 'DELETE', timeoutMs: LONG_TIMEOUT_MS } as const;
    if (await removed?.request.send(pathOf(site, removed.outlet.id), options)) await close();
  }

  onMount(() => list.poll(() => (
    site === live.here?.id ? READ_INTERVAL_MS : FAR_READ_INTERVAL_MS
  )));
  // Without the recipients, only the offer to add one is missing.
  $effect(() => void directory.follow(['recipient']).catch(() => {}));
</script>

{#snippet row(outlet: Outlet)}
  {@const lacking = TOPICS.filter((one) => outlet.topics_without_template.includes(one))}
  {#snippet key(act: string, words: string, onclick: () => void)}
    <button type="button" class="bare" data-act={act} {onclick}>
      {words}<span class="sr"> {titleOf(outlet)}</span>
    </button>
  {/snippet}
  <li data-testid="outlet-{outlet.id}">
    <div class="outlet">
      <span class="what">
        <b>{outlet.name}</b> {outlet.host}
        {#if !outlet.settings}<span class="quiet">{w('inFile')}</span>{/if}
      </span>
      <MeasuredState state={outlet.state} atMs={outlet.tried_ms} />
      {#if lacksRecipient(outlet)}
        {@render key('recipient', w('addRecipient'), () => addRecipient(outlet))}
      {/if}
      {#if outlet.state !== 'unusable'}
        {@render key('test', w('test'), () => (testedId = outlet.id))}
      {/if}
      {#if outlet.settings}
        {@render key('edit', common('edit'), () => (edited = { channel: outlet.channel, outlet }))}
        {@render key('remove', common('remove'), () => {
          removed = { outlet, request: new Requester() };
        })}
      {/if}
    </div>
    <Trouble text={failureOf(outlet)} />
    {#if lacking.length > 0}
      {@const topics = lacking.map((one) => w(`topic.${one}`)).join(' · ')}
      <Trouble text={w('noTemplate', { topics })} />
    {/if}
  </li>
{/snippet}

<ReadState polled={list} />
{#if list.value}
  <div class="panel-body" data-testid="outlets">
    <Trouble text={silent.length > 0 ? w('silent', { nodes: silent.join(', ') }) : null} />
    {#each CHANNELS as channel (channel)}
      {@const some = outlets.filter((one) => one.channel === channel)}
      <section>
        <h2>{w(channel)}</h2>
        <ul>
          {#each some as outlet}{@render row(outlet)}{/each}
          {#if some.every((one) => one.name !== '')}
            <li class="outlet">
              <span class="what quiet">{some.length === 0 ? w('none') : ''}</span>
              <button
                type="button" data-testid="outlet-add-{channel}"
                onclick={() => (edited = { channel, outlet: null })}
              >
                {common('add')}<span class="sr"> {w(channel)}</span>
              </button>
            </li>
          {/if}
        </ul>
      </section>
    {/each}
  </div>
{/if}
{#if edited}
  <OutletDialog
    {site} {...edited} taken={outlets.map((one) => one.id)} onsaved={saved} onclose={close}
  />
{:else if tested}
  {@const { channel, id } = tested}
  <TestDialog
    name="{siteName(site)} · {titleOf(tested)}" path={pathOf(site, id, '/test')}
    does={channel === 'cap' ? 'connects' : 'sends'}
    toLabel={channel === 'sms' || channel === 'mail' ? w(`to.${channel}`) : undefined}
    failure={failureOf} onclose={close}
  />
{:else if removed}
  <FormDialog
    title="{common('remove')} · {siteName(site)} · {titleOf(removed.outlet)}"
    action={common('remove')} request={removed.request} onsubmit={remove} onclose={close}
  >
    <p>{w('removal')}</p>
  </FormDialog>
{:else if recipient && recipientSchema}
  <EntryDialog schema={recipientSchema} entry={recipient} onclose={close} />
{/if}

<style>
  section {
    padding: 0.7rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  section {
    display: grid;
    grid-template-columns: 11rem minmax(0, 1fr);
    align-items: baseline;
  }

  ul, li {
    display: grid;
    gap: 0.4rem;
    overflow-wrap: anywhere;
  }

  .outlet {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0.3rem;
  }

  .what {
    flex: 1 1 14rem;
  }

  @container page (width < 50rem) {
    section {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
