<!-- Adds a note to an incident. -->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';

  import { Draft } from '../forms/draft.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { announcer } from '../state/announce.svelte';
  import { incidentPath, NOTE_MAX } from './contract';
  import { w } from './words';

  interface Props {
    id: string;
    onadded: () => void;
    /** Further keys beside its own. */
    children: Snippet;
  }

  let { id, onadded, children }: Props = $props();
  const path = untrack(() => `${incidentPath(id)}/notes`);
  const draft = new Draft(path, { text: '' });
  const request = new Writer();
  let isEmpty = $state(false);

  async function add(event: SubmitEvent) {
    event.preventDefault();
    const { text } = draft.fields;
    isEmpty = text.trim() === '';
    if (isEmpty || await request.write(path, { text: text.trim() }) === null) return;
    // What was typed while the note was on its way stays.
    const typed = draft.fields.text;
    draft.discard();
    draft.fields.text = typed.startsWith(text) ? typed.slice(text.length) : typed;
    announcer.say(w('noted'));
    onadded();
  }
</script>

<form class="stack" onsubmit={add} novalidate>
  <div class="row">
    <div class="grow">
      <TextField
        label={w('note')} name="note" bind:value={draft.fields.text} max={NOTE_MAX} rows={2}
      />
    </div>
    <button type="submit" class="primary" aria-disabled={request.busy} data-testid="incident-note">
      <Icon name="pen" size={14} />{w('addNote')}
    </button>
    {@render children()}
  </div>
  <Trouble text={isEmpty ? w('emptyNote') : request.trouble} />
</form>

<style>
  form .row {
    align-items: end;
  }

  .grow {
    flex-basis: 22rem;
  }
</style>
