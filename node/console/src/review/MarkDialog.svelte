<!-- Finishes, withdraws or reopens an item of a review, with a note. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import { Draft } from '../forms/draft.svelte';
  import FormDialog from '../forms/FormDialog.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { announcer } from '../state/announce.svelte';
  import { itemPath, TEXT_MAX, type Item, type ItemState } from './contract';
  import { w } from './words';

  interface Props {
    item: Item;
    next: ItemState;
    onwritten: () => Promise<void>;
    onclose: () => void;
  }

  let { item, next, onwritten, onclose }: Props = $props();
  const draft = new Draft(untrack(() => `review/${item.id}/${next}`), { note: '' });
  const request = new Writer();
  const verb = $derived(w(`mark.${next}`));

  async function save() {
    const body = { state: next, note: draft.fields.note, revision: item.revision };
    const saved = await request.write(`${itemPath(item)}/state`, body);
    void onwritten();
    if (saved === null) return;
    draft.discard();
    announcer.say(w('saved'));
    onclose();
  }
</script>

<FormDialog title={verb} action={verb} {request} {draft} onsubmit={save} {onclose}>
  <p class="text">{item.text}</p>
  <TextField
    label={w(next === 'done' ? 'outcome' : 'reason')} name="remark" max={TEXT_MAX} rows={3} first
    bind:value={draft.fields.note}
  />
</FormDialog>
