<!-- Field units: the open links with what their units send, and those that have ended. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import CameraDialog from '../panels/CameraDialog.svelte';
  import Empty from '../parts/Empty.svelte';
  import Layout from '../parts/Layout.svelte';
  import { live } from '../state/live.svelte';
  import type { Route } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import type { FieldLink } from './contract';
  import IssueDialog from './IssueDialog.svelte';
  import LinkDialog from './LinkDialog.svelte';
  import UnitRow from './UnitRow.svelte';
  import { fieldUnits } from './units.svelte';
  import { w } from './words';

  let { route }: { route: Extract<Route, { at: 'field' }> } = $props();
  let isIssuing = $state(false);
  let shared = $state.raw<FieldLink | null>(null);

  const cameraOf = ({ source }: FieldLink) => live.cameras?.find(({ id }) => id === source);
  const cameras = $derived(fieldUnits.open.flatMap((one) => cameraOf(one) ?? []));
  const isSending = (one: FieldLink) => fieldUnits.standing(one) === 'sending';
  const sending = $derived(fieldUnits.open.filter(isSending));
  const open = $derived([...sending, ...fieldUnits.open.filter((one) => !isSending(one))]);
  const suspended = $derived(fieldUnits.all.filter(({ state }) => state === 'unconfirmed'));
  const ended = $derived(fieldUnits.all.filter(
    ({ state }) => state !== 'open' && state !== 'unconfirmed',
  ));
  const addressed = $derived(fieldUnits.open.find(({ id }) => id === route.link)?.source ?? null);
  let large = $derived(addressed);

  onMount(() => fieldUnits.follow('closely'));

  function onissued(link: FieldLink) {
    [isIssuing, shared] = [false, link];
    void fieldUnits.polled.read();
  }

  function closePicture() {
    large = null;
    if (route.link) location.replace('#/field');
  }
</script>

{#snippet rows(links: FieldLink[], testid: string)}
  <ul data-testid={testid}>
    {#each links as link (link.id)}
      <UnitRow
        {link} camera={cameraOf(link)} onwatch={() => (large = link.source)}
        onshare={() => (shared = link)}
      />
    {/each}
  </ul>
{/snippet}

<Layout>
  <div class="panel-head" data-beside-heading>
    <span class="grow quiet num">
      {#if open.length > 0}{w('summary', { open: open.length, sending: sending.length })}{/if}
    </span>
    {#if !session.isViewer}
      <button type="button" class="primary" onclick={() => (isIssuing = true)} data-testid="field-issue">
        {w('issue')}
      </button>
    {/if}
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="panel-body" tabindex="0" role="region" aria-label={w('title')}>
    <ReadState polled={fieldUnits.polled} />
    {#if suspended.length > 0}{@render rows(suspended, 'field-suspended')}{/if}
    {#if open.length > 0}{@render rows(open, 'field-open')}
    {:else if fieldUnits.polled.value}<Empty title={w('none')} testid="field-empty" />{/if}
    {#if ended.length > 0}
      <h3 class="group-head">{w('ended')}</h3>
      {@render rows(ended, 'field-ended')}
    {/if}
  </div>
  {#if isIssuing}<IssueDialog {onissued} onclose={() => (isIssuing = false)} />{/if}
  {#if shared}<LinkDialog link={shared} onclose={() => (shared = null)} />{/if}
  <CameraDialog {cameras} bind:large onclose={closePicture} />
</Layout>

<style>
  .panel-body {
    grid-column: 1 / -1;
    outline-offset: -3px;
  }
</style>
