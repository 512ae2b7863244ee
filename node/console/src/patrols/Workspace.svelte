<!-- What patrols have reported, one report by itself, or the schedules and their rounds. -->
<script lang="ts">
  import type { Schemas } from '../contract';
  import ReadState from '../forms/ReadState.svelte';
  import WorkspaceFrame from '../forms/WorkspaceFrame.svelte';
  import { listed } from '../forms/words';
  import Empty from '../parts/Empty.svelte';
  import { live } from '../state/live.svelte';
  import { Polled } from '../state/polled.svelte';
  import { session } from '../state/session.svelte';
  import { named } from '../words/i18n.svelte';
  import PatrolDialog from './PatrolDialog.svelte';
  import PatrolRow from './PatrolRow.svelte';
  import ReportCard from './ReportCard.svelte';
  import { w } from './words';

  let { route }: { route: { part: string | null; id: string | null } } = $props();

  const REPORTS_PATH = '/api/v1/patrol-reports';
  const PAGE_REPORTS = 30;
  const READ_INTERVAL_MIN_MS = 1_000;
  /** A round begins without an event. */
  const ROUNDS_INTERVAL_MS = 30_000;

  let isDangersOnly = $state(false);
  let untilMs = $state<number | null>(null);
  let isSetting = $state(false);
  const part = $derived(route.part === 'schedules' ? 'schedules' : 'reports');
  const chosen = $derived(part === 'reports' ? route.id : null);
  const parts = $derived((['reports', 'schedules'] as const).map((id) => (
    { id, title: w(id), href: `#/patrols/${id}` }
  )));
  const query = $derived(
    `limit=${PAGE_REPORTS}&dangers=${isDangersOnly}${untilMs ? `&until_ms=${untilMs}` : ''}`,
  );
  const list = $derived(new Polled<Schemas['PatrolReports']>(`${REPORTS_PATH}?${query}`));
  const one = $derived(
    new Polled<Schemas['PatrolReport']>(`${REPORTS_PATH}/${encodeURIComponent(chosen ?? '')}`),
  );
  const patrols = new Polled<Schemas['Patrols']>('/api/v1/patrols');
  const last = $derived(list.value?.reports[PAGE_REPORTS - 1]);
  const cutOff = $derived(live.sites.filter(({ health }) => health === 'cut').map(named));

  $effect(() => {
    const reports = chosen ? one : list;
    if (part === 'reports') return reports.follow(['patrol_report', 'alarm'], READ_INTERVAL_MIN_MS);
    return patrols.follow(['patrol', 'patrol_report'], READ_INTERVAL_MIN_MS, () => ROUNDS_INTERVAL_MS);
  });

  function onchange() {
    isSetting = false;
    void patrols.read();
  }
</script>

<WorkspaceFrame name="patrols" label={w('title')} {parts} current={part}>
  {#snippet controls()}
    {#if part === 'schedules'}
      {#if !session.isViewer}
        <button type="button" onclick={() => (isSetting = true)} data-testid="patrol-set">
          {w('set')}
        </button>
      {/if}
    {:else if !chosen}
      <label class="row nowrap">
        <input type="checkbox" bind:checked={isDangersOnly} onchange={() => (untilMs = null)} />
        {w('dangersOnly')}
      </label>
    {/if}
  {/snippet}
  {#if cutOff.length > 0 && !chosen}
    <p class="note tone-fault" data-testid="patrols-cut">{w('cut', { sites: listed(cutOff) })}</p>
  {/if}
  {#if part === 'schedules'}
    <ReadState polled={patrols} />
    {#each patrols.value?.patrols ?? [] as patrol (patrol.id)}<PatrolRow {patrol} {onchange} />
    {:else}{#if patrols.value}<Empty title={w('noPatrols')} testid="patrols-empty" />{/if}{/each}
  {:else if chosen}
    <ReadState polled={one} />
    {#if one.value}{#key chosen}<ReportCard report={one.value} isOpen />{/key}{/if}
  {:else}
    <ReadState polled={list} />
    {#each list.value?.reports ?? [] as report (report.id)}<ReportCard {report} isOpen={false} />
    {:else}
      {#if list.value}
        <Empty
          title={w(isDangersOnly ? 'noDangers' : 'noReports')} testid="patrol-reports-empty"
          remedy={{ title: w('howToReport'), href: '#/field' }}
        />
      {/if}
    {/each}
    <div class="row">
      {#if untilMs}<button type="button" onclick={() => (untilMs = null)}>{w('newest')}</button>{/if}
      {#if last}
        <button type="button" onclick={() => (untilMs = last.made_ms)}>{w('older')}</button>
      {/if}
    </div>
  {/if}
  {#if isSetting}<PatrolDialog onclose={onchange} />{/if}
</WorkspaceFrame>
