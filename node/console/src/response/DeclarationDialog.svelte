<!-- Declares a response, changes its level or ends it. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import { Draft } from '../forms/draft.svelte';
  import FormDialog from '../forms/FormDialog.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { personLabel } from '../search/choices';
  import { siteName } from '../state/acts';
  import { announcer } from '../state/announce.svelte';
  import { word } from '../words/i18n.svelte';
  import {
    AREA_MAX, DOCUMENT_MAX, HAZARDS, RESPONSE_LEVELS, responsePath,
    type DeclarationTask, type Hazard, type Responses,
  } from './contract';
  import { approversByRole, COMMAND_ROLES } from './people';
  import { responses } from './responses';
  import SiteTicks from './SiteTicks.svelte';
  import { levelName, measuresLine, responseTitle, w } from './words';

  interface Props {
    task: DeclarationTask;
    answer: Responses;
    onclose: () => void;
  }

  let { task, answer, onclose }: Props = $props();
  const id = $props.id();
  const { act, site, hazard, level } = untrack(() => task);
  /** Polling does not move it, so that the node notices what others change meanwhile. */
  let seen = $state.raw(untrack(() => answer));
  const find = (wanted: Hazard) => (
    seen.responses.find((one) => one.site === site && one.hazard === wanted)
  );
  const before = act === 'declare' ? undefined : find(hazard);
  const initial = {
    hazard, level, approver: '', document: '', area: before?.history[0]?.area ?? '',
    sites: before?.sites.map((one) => one.site).join(' ') ?? '',
  };
  const hazards = HAZARDS.filter((one) => one === hazard || !find(one)?.measures);
  const draft = new Draft(`response/${site}/${hazard}/${act}`, initial);
  const { fields } = draft;
  const request = new Writer();
  let problem = $state<string | null>(null);
  const standing = $derived(find(fields.hazard)?.measures);
  /** The node tells the measures of every level for its own site only. */
  const measures = $derived(
    (site === seen.site ? seen.levels : [standing]).find((one) => one?.level === fields.level),
  );
  /** Lowering or ending a level takes the approval that declaring it took. */
  const approver = $derived(COMMAND_ROLES.find((role) => (
    role === standing?.approver || (act !== 'end' && role === measures?.approver)
  )));

  function check(): string | null {
    if (fields.approver === '') return w('noApprover');
    if (fields.document.trim() === '') return w('noDocument');
    return act === 'change' && fields.sites === '' ? w('noSite') : null;
  }

  /** An area or sites that were not touched are sent empty, which keeps them as they are. */
  function body() {
    const changed = (name: 'area' | 'sites') => (fields[name] === initial[name] ? '' : fields[name]);
    return {
      level: act === 'end' ? null : fields.level,
      approved_by: fields.approver,
      document: fields.document.trim(),
      area: changed('area').trim(),
      sites: changed('sites').split(' ').filter((one) => one !== ''),
      revision: find(fields.hazard)?.revision ?? 0,
    };
  }

  async function save() {
    problem = check();
    if (problem !== null || request.busy) return;
    const [sent, chosen] = [body(), fields.hazard];
    if (await request.write(responsePath({ site, hazard: chosen }), sent, 'PUT') === null) {
      if (request.status !== 409) return;
      // After a conflict, the next try begins from what the other person has saved.
      await responses.read();
      seen = responses.value ?? seen;
      return;
    }
    draft.discard();
    announcer.say(responseTitle(chosen, sent.level ?? undefined));
    // The key that opened it may go with the change; the focus is placed once it has.
    await request.run(() => responses.read());
    onclose();
  }
</script>

<FormDialog
  title="{w(act)} · {siteName(site)}" action={w(`confirm.${act}`)}
  {request} {problem} {draft} onsubmit={save} {onclose}
>
  {#if standing || act !== 'declare'}
    <p><b>{w('current', { title: responseTitle(fields.hazard, standing?.level) })}</b></p>
  {/if}
  {#if act !== 'end'}
    <div class="pair">
      {#if act === 'declare'}
        <label class="field">
          {w('hazard')}
          <select bind:value={fields.hazard} data-field="hazard" data-first>
            {#each hazards as one (one)}<option value={one}>{w(`hazard.${one}`)}</option>{/each}
          </select>
        </label>
      {/if}
      <label class="field">
        {w('level')}
        <select bind:value={fields.level} data-field="level" data-first>
          {#each RESPONSE_LEVELS as one (one)}<option value={one}>{levelName(one)}</option>{/each}
        </select>
      </label>
    </div>
    {#if measures}
      <p class="note" aria-live="polite" data-testid="level-measures">{measuresLine(measures)}</p>
    {/if}
  {/if}
  <div class="pair">
    <div class="field">
      <label for="{id}-approver">{w('approver')}</label>
      <select
        id="{id}-approver" bind:value={fields.approver} aria-describedby="{id}-role"
        data-field="approver" data-first
      >
        <option value="">{w('choose')}</option>
        {#each approversByRole(site) as [role, people] (role)}
          <optgroup label={word('role', role)}>
            {#each people as one (one.id)}<option value={one.id}>{personLabel(one)}</option>{/each}
          </optgroup>
        {/each}
      </select>
      <span class="quiet" id="{id}-role">
        {#if approver && measures}{w('approverHint', { role: word('role', approver) })}{/if}
      </span>
    </div>
    <TextField label={w('document')} name="document" bind:value={fields.document} max={DOCUMENT_MAX} />
  </div>
  {#if act !== 'end'}
    <TextField label={w('area')} name="area" bind:value={fields.area} max={AREA_MAX} />
    <SiteTicks label={w('sites')} bind:value={fields.sites} />
    {#if act === 'declare'}<p class="quiet">{w('sitesHint')}</p>{/if}
  {/if}
</FormDialog>
