<!-- One incident: what it covers, what can be added to it, its reports and its timeline. -->
<script lang="ts">
  import { onDestroy, onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import { Writer } from '../forms/writer.svelte';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { replayLink } from '../replay/span';
  import type { Classification } from '../response/contract';
  import { kindWords } from '../response/kinds';
  import PlanOffers from '../response/PlanOffers.svelte';
  import IncidentReview from '../review/IncidentReview.svelte';
  import { Polled } from '../state/polled.svelte';
  import { listen } from '../state/refresh';
  import { incidentPath, type Incident, type Timeline } from './contract';
  import IncidentDialog from './IncidentDialog.svelte';
  import IncidentFacts from './IncidentFacts.svelte';
  import IncidentNote from './IncidentNote.svelte';
  import IncidentSummary from './IncidentSummary.svelte';
  import IncidentTimeline from './IncidentTimeline.svelte';
  import PictureDialog from './PictureDialog.svelte';
  import ReportKeys from './ReportKeys.svelte';
  import { w } from './words';

  const POLL_INTERVAL_MS = 10_000;
  /** The journal of a site that was cut off may still arrive. */
  const CLOSED_POLL_INTERVAL_MS = 60_000;
  /** A new fact is in the timeline once it is indexed. */
  const INDEXING_DELAY_MS = 1_500;
  /** The node takes a time in the future for its own "now". */
  const NOW = Number.MAX_SAFE_INTEGER;

  let { id }: { id: string } = $props();
  const timeline = new Polled<Timeline & Classification>(() => incidentPath(id));
  const request = new Writer();
  let dialog = $state<'change' | 'picture' | null>(null);
  let stopPolling = () => {};
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isGone = false;

  function poll() {
    stopPolling();
    // The timeline comes from the search index, which announces no change.
    stopPolling = timeline.poll(() => (
      timeline.value?.until_ms ? CLOSED_POLL_INTERVAL_MS : POLL_INTERVAL_MS
    ));
  }

  onMount(() => {
    written();
    return listen(['incident'], () => written());
  });

  onDestroy(() => {
    isGone = true;
    stopPolling();
    clearTimeout(timer);
  });

  function written(incident?: Incident) {
    if (isGone) return;
    if (incident && timeline.value) timeline.set({ ...timeline.value, ...incident });
    poll();
    clearTimeout(timer);
    timer = setTimeout(poll, INDEXING_DELAY_MS);
  }

  async function closeOrReopen(event: MouseEvent, { title, sites, until_ms, revision }: Incident) {
    // A double click would close and reopen it.
    if (event.detail > 1) return;
    const body = { title, sites, until_ms: until_ms === null ? NOW : null, revision };
    const saved = await request.write<Incident>(incidentPath(id), body, 'PUT');
    written(saved ?? undefined);
  }
</script>

<ReadState polled={timeline} />
{#if timeline.value}
  {@const incident = timeline.value}
  <div class="row">
    <div class="stack grow">
      <h3 class="text" data-testid="incident-title">{incident.title}</h3>
      <IncidentFacts {incident} />
    </div>
    {#if incident.may_write}
      <button type="button" onclick={() => (dialog = 'change')} data-testid="incident-change">
        {w('change')}
      </button>
      <button
        type="button" aria-disabled={request.busy} data-testid="incident-close"
        onclick={(event) => void closeOrReopen(event, incident)}
      >
        {w(incident.until_ms === null ? 'close' : 'reopen')}
      </button>
    {/if}
    <a
      class="button" href={replayLink(incident.from_ms, incident.until_ms, incident.sites)}
      data-testid="incident-replay"
    >
      <Icon name="play" size={14} />{w('replay')}
    </a>
    <ReportKeys {id} title={incident.title} onexported={() => written()} />
  </div>
  <Trouble text={request.trouble} />
  {#if incident.until_ms === null}
    <PlanOffers label={kindWords('plans')} plans={incident.plans ?? []} sites={incident.sites} />
  {/if}
  <IncidentSummary {id} revision={incident.revision} />
  <IncidentReview {id} mayWrite={incident.may_write} />
  {#if incident.may_write}
    <IncidentNote {id} onadded={() => written()}>
      <button type="button" onclick={() => (dialog = 'picture')} data-testid="incident-picture">
        <Icon name="camera" size={14} />{w('addPicture')}
      </button>
    </IncidentNote>
  {/if}
  <IncidentTimeline timeline={incident} />
  {#if dialog === 'change'}
    <IncidentDialog extent={incident} onchanged={written} onclose={() => (dialog = null)} />
  {:else if dialog === 'picture'}
    <PictureDialog {incident} onadded={() => written()} onclose={() => (dialog = null)} />
  {/if}
{/if}

<style>
  .grow {
    flex-basis: 26rem;
  }
</style>
