<!-- Opens an incident and goes to it, or changes one. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import { Draft } from '../forms/draft.svelte';
  import FormDialog from '../forms/FormDialog.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import type { Classification } from '../response/contract';
  import { INCIDENT_KINDS, kindName, kindWords } from '../response/kinds';
  import { siteName } from '../state/acts';
  import { link } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { siteChoices } from './choices';
  import { incidentPath, INCIDENTS_PATH, TITLE_MAX, type Extent, type Incident } from './contract';
  import TimeField from './TimeField.svelte';
  import { endOf, hasUnfinishedTime, startOf, toField } from './times';
  import { w } from './words';

  interface Props {
    /** With an id, the incident that is changed. Without sites, the own one is proposed. */
    extent: Extent & Partial<Incident> & Classification;
    onchanged?: (incident?: Incident) => void;
    onclose: () => void;
  }

  let { extent, onchanged, onclose }: Props = $props();
  const { id, title = '', sites, from_ms, until_ms, kind } = untrack(() => extent);
  const initial = {
    title, sites: sites.join(' ') || (session.who?.site ?? ''),
    from: toField(from_ms), until: toField(until_ms), kind: kind ?? '',
  };
  const draft = new Draft(`incident/${id ?? 'new'}`, initial);
  const { fields } = draft;
  const request = new Writer();
  let times = $state<HTMLElement>();
  let problem = $state<string | null>(null);
  const chosen = $derived(fields.sites.split(' ').filter((site) => site !== ''));

  function toggle(site: string, isChosen: boolean) {
    fields.sites = (isChosen ? [...chosen, site] : chosen.filter((one) => one !== site)).join(' ');
  }

  function check(): string | null {
    if (fields.title.trim() === '') return w('noTitle');
    if (chosen.length === 0) return w('noSite');
    if (fields.from === '' || hasUnfinishedTime(times)) return w('unfinishedTime');
    return fields.until !== '' && fields.from > fields.until ? w('backwards') : null;
  }

  /** A field that was not touched keeps its seconds, and what others have changed meanwhile. */
  function body() {
    const isSame = (name: keyof typeof initial) => fields[name] === initial[name];
    return {
      title: isSame('title') ? extent.title : fields.title.trim(),
      sites: isSame('sites') && id !== undefined ? extent.sites : chosen,
      from_ms: isSame('from') ? extent.from_ms : startOf(fields.from),
      until_ms: isSame('until') ? extent.until_ms : endOf(fields.until),
      kind: isSame('kind') ? undefined : fields.kind || undefined,
      revision: extent.revision,
    };
  }

  async function save() {
    problem = check();
    if (problem !== null) return;
    const saved = await (id === undefined
      ? request.write<Incident>(INCIDENTS_PATH, body())
      : request.write<Incident>(incidentPath(id), body(), 'PUT'));
    // After a conflict, the next try begins from what the other person has saved.
    if (saved === null) return onchanged?.();
    draft.discard();
    if (id === undefined) location.hash = link.incident(saved.id);
    onchanged?.(saved);
    onclose();
  }
</script>

<FormDialog
  title={w(id === undefined ? 'newIncident' : 'changeIncident')} action={w('save')}
  {request} {problem} {draft} onsubmit={save} {onclose}
>
  <TextField label={w('title')} name="title" bind:value={fields.title} max={TITLE_MAX} first />
  <fieldset>
    <legend>{w('sites')}</legend>
    <div class="sites">
      {#each siteChoices(sites) as site (site)}
        <label class="check">
          <input
            type="checkbox" data-site={site}
            bind:checked={() => chosen.includes(site), (isChosen) => toggle(site, isChosen)}
          />
          {siteName(site)}
        </label>
      {/each}
    </div>
  </fieldset>
  <div class="pair" bind:this={times}>
    <TimeField label={w('from')} name="from" bind:value={fields.from} />
    <TimeField label={w('untilOrOpen')} name="until" bind:value={fields.until} />
  </div>
  <label class="field">
    {kindWords('kind')}
    <select bind:value={fields.kind} data-field="kind">
      <!-- The node can change a kind, but not remove it. -->
      {#if !kind}<option value="">{kindWords('noKind')}</option>{/if}
      {#each INCIDENT_KINDS as one (one)}<option value={one}>{kindName(one)}</option>{/each}
    </select>
  </label>
  <p class="quiet">{w('incidentHint')}</p>
</FormDialog>

<style>
  .sites {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(10rem, 1fr));
    column-gap: 0.6rem;
  }

  label {
    min-height: 2rem;
  }
</style>
