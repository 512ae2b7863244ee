<!-- Schedules a patrol. Its site is that of the chosen links. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import type { Schemas } from '../contract';
  import FormDialog from '../forms/FormDialog.svelte';
  import ReadState from '../forms/ReadState.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { siteName } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { Polled } from '../state/polled.svelte';
  import { w } from './words';

  let { onclose }: { onclose: () => void } = $props();

  const INTERVALS_MIN = [15, 30, 60, 120, 180, 240, 360];
  const READ_INTERVAL_MIN_MS = 1_000;
  const form = $state({ section: '', links: [] as string[], leader: '', interval_min: 60 });
  const request = new Writer();
  const links = new Polled<Schemas['FieldLinks']>('/api/v1/field-links');
  let problem = $state<string | null>(null);
  const open = $derived(links.value?.links.filter(({ state }) => state === 'open') ?? []);
  const site = $derived(open.find(({ id }) => form.links.includes(id))?.site);
  const people = $derived(
    [...new Map(live.people.map(({ person }) => [person.id, person])).values()]
      .sort((a, b) => a.name.localeCompare(b.name, 'zh')),
  );

  async function onsubmit() {
    if (!site) problem = w('chooseTeam');
    else problem = form.leader === '' ? w('chooseLeader') : null;
    if (problem === null && await request.write('/api/v1/patrols', { site, ...form })) onclose();
  }

  onMount(() => links.follow(['field_link'], READ_INTERVAL_MIN_MS));
</script>

<FormDialog title={w('set')} action={w('set')} {request} {problem} {onsubmit} {onclose}>
  <TextField label={w('section')} name="section" max={40} first bind:value={form.section} />
  <fieldset class="field">
    <legend>{w('teams')}</legend>
    <ReadState polled={links} />
    {#each open as link (link.id)}
      <label class="row">
        <input
          type="checkbox" value={link.id} bind:group={form.links} data-field="links"
          disabled={site !== undefined && link.site !== site}
        />
        {link.name} <span class="quiet">{siteName(link.site)}</span>
      </label>
    {:else}
      {#if links.value}<p>{w('noLinks')} <a href="#/field">{w('howToReport')}</a></p>{/if}
    {/each}
  </fieldset>
  <label class="field">
    {w('leader')}
    <select bind:value={form.leader} data-field="leader">
      <option value="">{w('chooseLeader')}</option>
      {#each people as { id, name, unit } (id)}<option value={id}>{name} {unit}</option>{/each}
    </select>
  </label>
  <label class="field">
    {w('interval')}
    <select bind:value={form.interval_min} data-field="interval">
      {#each INTERVALS_MIN as n (n)}<option value={n}>{w('minutes', { n })}</option>{/each}
    </select>
  </label>
  <p class="quiet">{w('lasts')}</p>
</FormDialog>

<style>
  fieldset {
    margin: 0;
    padding: 0;
    border: 0;
  }
</style>
