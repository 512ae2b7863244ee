<!-- Adds or corrects a lesson or a follow-up action, or hands an action on. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import { labelOf, toldApart } from '../admin/fields/choices';
  import Picker from '../admin/Picker.svelte';
  import { Draft } from '../forms/draft.svelte';
  import FormDialog from '../forms/FormDialog.svelte';
  import TextField from '../forms/TextField.svelte';
  import { NO_WRITE, Writer } from '../forms/writer.svelte';
  import { everybody } from '../response/people';
  import { announcer } from '../state/announce.svelte';
  import { session } from '../state/session.svelte';
  import { itemPath, reviewPath, TEXT_MAX, type Item } from './contract';
  import { w } from './words';

  interface Props {
    incident: string;
    item?: Item;
    purpose: 'add.lesson' | 'add.action' | 'change' | 'handOn';
    onwritten: () => Promise<void>;
    onclose: () => void;
  }

  let { incident, item, purpose, onwritten, onclose }: Props = $props();
  const id = $props.id();
  const initial = untrack(() => ({
    text: item?.text ?? '', due: item?.action?.due ?? '',
    person: purpose === 'handOn' ? '' : item?.action?.person ?? '', ...NO_WRITE,
  }));
  const draft = new Draft(untrack(() => `review/${item?.id ?? incident}/${purpose}`), initial);
  const { fields } = draft;
  const request = new Writer(fields);
  let picker = $state<HTMLElement>();
  let problem = $state<string | null>(null);
  const isAction = $derived(purpose === 'add.action' || Boolean(item?.action));
  const people = $derived(toldApart(everybody(session.who?.site ?? '').map((one) => ({
    value: one.id, name: one.name,
    details: [one.unit, one.duties, one.extension, one.mobile].flatMap((detail) => detail || []),
  }))));
  const chosen = $derived(people.find(({ value }) => value === fields.person));

  function check(): string | null {
    if (purpose !== 'handOn' && fields.text.trim() === '') return w('noText');
    if (!isAction) return null;
    if (fields.person === '' || picker?.querySelector(':invalid')) return w('noPerson');
    return fields.due === '' ? w('noDue') : null;
  }

  async function save() {
    problem = check();
    if (problem !== null) return;
    // A field that was not touched keeps what others have changed meanwhile.
    const [text, person, due] = (['text', 'person', 'due'] as const)
      .map((name) => (fields[name] === initial[name] ? undefined : fields[name]));
    const path = item ? itemPath(item) : reviewPath(incident);
    const saved = await request.writeOnce([text, person, due], path, {
      method: item ? 'PUT' : 'POST', body: { text, person, due, revision: item?.revision },
    });
    void onwritten();
    if (saved === null) return;
    draft.discard();
    announcer.say(w('saved'));
    onclose();
  }
</script>

<FormDialog
  title={w(purpose)} action={w(purpose === 'handOn' ? 'handOn' : 'save')}
  {request} {problem} {draft} onsubmit={save} {onclose}
>
  {#if item && (purpose === 'handOn' || item.text !== initial.text)}
    <p class="text">{item.text}</p>
  {/if}
  {#if purpose !== 'handOn'}
    <TextField
      label={w('text')} name="text" bind:value={fields.text} max={TEXT_MAX} rows={4} first
    />
  {/if}
  {#if isAction}
    <div class="pair">
      <div class="field" bind:this={picker}>
        <label for={id}>{w('person')}</label>
        <Picker
          {id} label={w('person')} path="person" choices={() => people} value={fields.person}
          name={chosen ? labelOf(chosen) : item?.action?.name ?? ''}
          onchange={(person) => (fields.person = person)}
        />
      </div>
      {#if !item || item.may_write}
        <label class="field">
          {w('due')}
          <input type="date" max="9999-12-31" data-field="due" bind:value={fields.due} />
        </label>
      {/if}
    </div>
  {/if}
</FormDialog>
