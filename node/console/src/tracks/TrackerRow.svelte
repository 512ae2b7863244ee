<!-- A person who has consented, or a vehicle: its duty, its key and its end. -->
<script lang="ts">
  import type { Schemas } from '../contract';
  import FormDialog from '../forms/FormDialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { minute } from '../search/times';
  import { siteName } from '../state/acts';
  import { Requester } from '../state/requester.svelte';
  import { session } from '../state/session.svelte';
  import KeyDialog from './KeyDialog.svelte';
  import { sharing, TRACKERS_PATH } from './sharing.svelte';
  import { w } from './words';

  interface Props {
    tracker: Schemas['TrackerLine'];
    list: Schemas['TrackerList'];
    onchange: () => void;
  }
  type Act = 'begin' | 'extend' | 'end' | 'app' | 'withdraw' | 'remove';

  let { tracker, list, onchange }: Props = $props();
  let asking = $state<Act | null>(null);
  let hours = $state<number | null>(null);
  let camera = $state<string | null>(null);
  let request = $state.raw(new Requester());
  const path = $derived(`${TRACKERS_PATH}/${tracker.id}`);
  const isOwn = $derived(tracker.person === session.who?.person);
  const until = $derived(tracker.on_duty_until_ms);
  const carried = $derived(list.body_cameras.find(({ id }) => id === tracker.camera));
  const free = $derived(list.body_cameras.filter(({ id }) => !list.trackers.some((one) => one.camera === id)));
  const basis = $derived.by(() => {
    const { terminal: number, document, person, has_key } = tracker;
    if (number) return `${w('terminal', { number })} ${has_key ? '' : w('unregistered')}`;
    if (document) return w('written', { document });
    return person ? w('consented', { at: minute(tracker.since_ms) }) : w('app');
  });

  function onclose() {
    [asking, camera, request] = [null, null, new Requester()];
    onchange();
  }

  async function begin() {
    if (!await request.send(`${path}/duty`, { method: 'PUT', body: { hours, camera } })) return;
    if (isOwn && asking === 'begin' && !tracker.has_key && !camera) void sharing.start(tracker.id);
    onclose();
  }

  /** The browser stops at once, whether or not the node answers. */
  async function stop(what: string) {
    if (isOwn) sharing.stop();
    if (await request.send(what, { method: 'DELETE' })) onclose();
  }
</script>

{#snippet act(name: Act, look = 'link')}
  <button
    type="button" class={look} data-act={name}
    onclick={() => (name === 'end' ? stop(`${path}/duty`) : (asking = name))}
  >
    {w(name)}<span class="sr"> {tracker.name}</span>
  </button>
{/snippet}

<div class="tracker stack" data-tracker={tracker.id}>
  <div class="row">
    <div class="about">
      <b>{tracker.name}</b>
      <span class="num" class:quiet={!until}>
        {until ? w('until', { at: minute(until) }) : w('offDuty')}
      </span>
      <p class="quiet">{siteName(tracker.site)} · {basis}{carried ? ` · ${carried.name}` : ''}</p>
    </div>
    {@render act(tracker.person ? 'withdraw' : 'remove')}
    {#if !tracker.terminal && (tracker.may_start || tracker.has_key)}{@render act('app')}{/if}
    {#if until && tracker.may_start}{@render act('extend')}{/if}
    {#if until}{@render act('end', '')}
    {:else if tracker.may_start}{@render act('begin', isOwn ? 'primary' : '')}{/if}
  </div>
  {#if isOwn && until}
    <label class="check">
      <input
        type="checkbox" data-testid="share-by-browser"
        bind:checked={() => sharing.isOn, (on) => (on ? sharing.start(tracker.id) : sharing.stop())}
      />
      {w('byBrowser')}
    </label>
    {#if sharing.isOn}<p class="quiet">{w('keepOpen')}</p>{/if}
    <Trouble text={sharing.trouble && w(sharing.trouble)} />
  {/if}
  {#if asking === null}<Trouble text={request.trouble} />{/if}
</div>

{#if asking === 'app'}
  <KeyDialog {tracker} port={list.osmand_port ?? null} {onclose} />
{:else if asking}
  {@const isDuty = asking === 'begin' || asking === 'extend'}
  <FormDialog
    title="{w(asking)} · {tracker.name}" action={w(asking)} {request} {onclose}
    onsubmit={() => (isDuty ? begin() : stop(path))}
  >
    {#if isDuty}
      <label class="field">
        {w('lasts')}
        <select bind:value={hours} data-field="hours">
          <option value={null}>{w('shiftEnd', { at: minute(list.shift_ends_ms) })}</option>
          {#each [2, 4, 8, 12, 24] as n (n)}<option value={n}>{w('hours', { n })}</option>{/each}
          {#each tracker.person ? [] : [3, 7, 30] as n (n)}
            <option value={n * 24}>{w('days', { n })}</option>
          {/each}
        </select>
      </label>
      {#if free.length > 0}
        <label class="field">
          {w('bodyCamera')}
          <select bind:value={camera} data-field="camera">
            <option value={null}>{carried?.name ?? w('noCamera')}</option>
            {#each free as { id, name } (id)}<option value={id}>{name}</option>{/each}
          </select>
        </label>
      {/if}
    {:else}<p>{w('removeWhat')}</p>{/if}
  </FormDialog>
{/if}

<style>
  .tracker {
    padding: 0.55rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  .about {
    flex: 1 1 20rem;
    overflow-wrap: anywhere;
  }

  b {
    margin-right: 0.4rem;
  }
</style>
