<!-- Issues a link. A name and Enter are enough. -->
<script lang="ts">
  import FormDialog from '../forms/FormDialog.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import { live } from '../state/live.svelte';
  import { named } from '../words/i18n.svelte';
  import { LINKS_PATH, type FieldLink } from './contract';
  import { w } from './words';

  const WAYS = ['edge', 'wifi'] as const;
  /** The node may have to ask the centres which of them has an edge. */
  const ISSUE_TIMEOUT_MS = 20_000;

  let { onissued, onclose }: { onissued: (link: FieldLink) => void; onclose: () => void } = $props();
  const form = $state({
    name: '', person: '', site: live.overview?.site ?? '', minutes: 12 * 60,
    way: (live.overview?.local_mode.on ? 'wifi' : 'edge') as FieldLink['way'],
    origin: location.origin,
  });
  let problem = $state<string | null>(null);
  const request = new Writer();
  const people = $derived(
    [...new Map(live.people.map(({ person }) => [person.id, person])).values()]
      .sort((a, b) => a.name.localeCompare(b.name, 'zh')),
  );

  async function onsubmit() {
    const { site, way, minutes } = form;
    const body = {
      site, way, minutes, name: form.name.trim() || null, person: form.person || null,
      origin: (way === 'wifi' && form.origin.trim()) || null,
    };
    problem = body.name || body.person ? null : w('nameMissing');
    if (problem !== null) return;
    const options = { method: 'POST', body, timeoutMs: ISSUE_TIMEOUT_MS } as const;
    const link = await request.writeOnce<FieldLink>(body, LINKS_PATH, options);
    if (link) onissued(link);
  }
</script>

<FormDialog title={w('issue')} action={w('issue')} {request} {problem} {onsubmit} {onclose}>
  <TextField label={w('name')} name="name" max={40} hint={w('nameHint')} first bind:value={form.name} />
  <label class="field">
    {w('person')}
    <select bind:value={form.person} data-field="person">
      <option value="">{w('nobody')}</option>
      {#each people as { id, name, unit } (id)}<option value={id}>{name} {unit}</option>{/each}
    </select>
  </label>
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
  <div class="field">
    {w('way')}
    <Segmented
      label={w('way')} bind:value={form.way}
      options={WAYS.map((id) => ({ id, title: w(id), testid: `field-way-${id}` }))}
    />
  </div>
  {#if form.way === 'wifi'}
    <TextField
      label={w('origin')} name="origin" max={200} hint={w('originHint')} bind:value={form.origin}
    />
  {/if}
</FormDialog>

<style>
  .pair {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: var(--gap);
  }
</style>
