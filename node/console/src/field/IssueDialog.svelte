<!-- Issues a link. A name and Enter are enough. -->
<script lang="ts">
  import FormDialog from '../forms/FormDialog.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { live } from '../state/live.svelte';
  import { named } from '../words/i18n.svelte';
  import { LINKS_PATH, type FieldLink } from './contract';
  import { holderOf, newHolder } from './holder';
  import HolderFields from './HolderFields.svelte';
  import WayFields from './WayFields.svelte';
  import { w } from './words';

  /** The node may have to ask the centres which of them has an edge. */
  const ISSUE_TIMEOUT_MS = 20_000;

  let { onissued, onclose }: { onissued: (link: FieldLink) => void; onclose: () => void } = $props();
  const form = $state({ ...newHolder(), site: live.overview?.site ?? '', minutes: 12 * 60 });
  let problem = $state<string | null>(null);
  const request = new Writer();

  async function onsubmit() {
    const body = { ...holderOf(form), site: form.site, minutes: form.minutes };
    problem = body.name || body.person ? null : w('nameMissing');
    if (problem !== null) return;
    const options = { method: 'POST', body, timeoutMs: ISSUE_TIMEOUT_MS } as const;
    const link = await request.writeOnce<FieldLink>(body, LINKS_PATH, options);
    if (link) onissued(link);
  }
</script>

<FormDialog title={w('issue')} action={w('issue')} {request} {problem} {onsubmit} {onclose}>
  <HolderFields label={w('name')} hint={w('nameHint')} bind:name={form.name} bind:person={form.person} />
  <div class="pair">
    <label class="field">
      {w('site')}
      <select bind:value={form.site} data-field="site">
        {#each live.sites as one (one.id)}<option value={one.id}>{named(one)}</option>{/each}
      </select>
    </label>
    <label class="field">
      {w('lasts')}
      <select bind:value={form.minutes} data-field="minutes">
        {#each [1, 4, 12, 24] as n (n)}<option value={n * 60}>{w('hours', { n })}</option>{/each}
        {#each [3, 7] as n (n)}<option value={n * 24 * 60}>{w('days', { n })}</option>{/each}
      </select>
    </label>
  </div>
  <WayFields bind:way={form.way} bind:origin={form.origin} />
</FormDialog>

<style>
  .pair {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: var(--gap);
  }
</style>
