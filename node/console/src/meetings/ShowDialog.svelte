<!-- Chooses what everybody sees large: somebody's screen, a field unit or a camera. -->
<script lang="ts">
  import type { Camera } from '../contract';
  import { fieldUnits } from '../field/units.svelte';
  import { arrows } from '../parts/arrows';
  import Dialog from '../parts/Dialog.svelte';
  import MoreRows from '../parts/MoreRows.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { siteName } from '../state/acts';
  import { allCameras } from '../state/cameras';
  import { live } from '../state/live.svelte';
  import { matcher } from '../state/matching';
  import { Requester } from '../state/requester.svelte';
  import { session } from '../state/session.svelte';
  import { t, word } from '../words/i18n.svelte';
  import type { Meeting } from './contract';
  import type { MeetingDesk } from './host.svelte';
  import { w } from './words';

  const FAULTS = ['no_room', 'lost', 'camera', 'refused', 'no_way'];

  interface Choice {
    testid: string;
    name: string;
    about: string;
    /** Why nothing would be seen of it now. */
    fault?: string;
    what: { camera: string } | { who: string };
  }

  let { desk, meeting, onclose }: { desk: MeetingDesk; meeting: Meeting; onclose: () => void } = $props();
  const request = new Requester();
  let typed = $state('');
  let shown = $state(30);
  let list = $state<HTMLElement>();

  function screens(areOwn: boolean): Choice[] {
    return meeting.people
      .filter(({ state, by, is_cut_off }) => state === 'joined' && by === 'browser' && !is_cut_off)
      .filter(({ who }) => (who === session.who?.person) === areOwn)
      .map(({ who, name }) => ({
        testid: `show-screen-${who}`, name: areOwn ? w('myScreen') : w('screenOf', { name }),
        about: areOwn ? '' : w('mustAgree'), what: { who },
      }));
  }

  function faultOf({ id, site, state }: Camera): string | undefined {
    if (['cut', 'no-node'].includes(live.site(site)?.health ?? '')) return w('cutOff');
    if (fieldUnits.isIdle(id)) return w('notSending');
    return state && FAULTS.includes(state) ? word('camera', state) : undefined;
  }

  function cameras(areUnits: boolean): Choice[] {
    return allCameras().filter((one) => Boolean(one.is_field_unit) === areUnits).map((one) => ({
      testid: `show-camera-${one.id}`, name: one.name, what: { camera: one.id }, fault: faultOf(one),
      about: `${w(areUnits ? 'fieldUnit' : 'camera')} · ${siteName(fieldUnits.siteOf(one))}`,
    }));
  }

  const all = $derived([...screens(true), ...cameras(true), ...cameras(false), ...screens(false)]);
  const found = $derived.by(() => {
    const matches = matcher(typed);
    return all.filter(({ name, about, what }) => matches(name, about, ...Object.values(what)));
  });

  async function show({ what }: Choice) {
    if (await desk.order(request, { order: 'show', ...what })) onclose();
  }

  /** Enter takes the only match; with several, it leads to the first. */
  function onsubmit() {
    const [only, second] = found;
    if (only && !second) void show(only);
    else list?.querySelector('button')?.focus();
  }
</script>

<Dialog title={w('showWhat')} testid="show-dialog" wide {onclose} {onsubmit}>
  <label class="field">
    {w('findPicture')}
    <input type="search" autocomplete="off" bind:value={typed} data-field="find" data-first />
  </label>
  <Trouble text={request.trouble} />
  <div class="choices" bind:this={list}>
    <ul use:arrows>
      {#each found.slice(0, shown) as one (one.testid)}
        <li>
          <button type="button" class="bare" onclick={() => show(one)} data-row data-testid={one.testid}>
            <b class="grow">{one.name}</b>
            {#if one.fault}<span class="tag tone-fault">{one.fault}</span>{/if}
            <span class="quiet">{one.about}</span>
          </button>
        </li>
      {:else}<li class="quiet">{w('noPicture')}</li>{/each}
    </ul>
    <MoreRows bind:shown of={found.length} testid="show-more" />
  </div>
  {#snippet actions()}
    <button type="button" onclick={onclose}>{t('dialog.cancel')}</button>
  {/snippet}
</Dialog>

<style>
  .choices {
    height: 20rem;
    overflow-y: auto;
  }

  li button {
    flex-wrap: wrap;
    justify-content: space-between;
    width: 100%;
    font-weight: 400;
    text-align: start;
    white-space: normal;
    outline-offset: -3px;
  }

  b {
    color: var(--ink);
  }
</style>
