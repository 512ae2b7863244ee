<!-- Writes one text: a report in the log's head, or an addition to an entry. -->
<script lang="ts" module>
  import type { AdditionKind } from './contract';
  import { shiftPath } from './shifts';
  import { w } from './words';

  export interface TextTask {
    title: string;
    path: string;
    /** The kind of addition; a report has none. */
    kind?: AdditionKind;
    /** The entry that it is added to. */
    about?: string;
    initial?: string;
  }

  export function addition(
    site: string, shiftMs: number, entry: string, kind: AdditionKind, about: string,
  ): TextTask {
    const path = `${shiftPath(site, shiftMs)}/entries/${encodeURIComponent(entry)}/additions`;
    return { title: w(`addition.${kind}`), path, kind, about };
  }
</script>

<script lang="ts">
  import { untrack } from 'svelte';

  import { Draft } from '../forms/draft.svelte';
  import FormDialog from '../forms/FormDialog.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { TEXT_MAX, type ShiftLog } from './contract';

  interface Props {
    task: TextTask;
    onsaved: (log: ShiftLog) => void;
    onclose: () => void;
  }

  let { task, onsaved, onclose }: Props = $props();
  const { title, path, kind, about, initial = '' } = untrack(() => task);
  const draft = new Draft(`${path}/${kind ?? ''}`, { text: initial });
  const request = new Writer();
  let problem = $state<string | null>(null);

  async function save() {
    const text = draft.fields.text.trim();
    problem = text === '' && initial === '' ? w('emptyText') : null;
    if (problem !== null) return;
    const log = await request.write<ShiftLog>(path, { kind, text }, kind ? 'POST' : 'PUT');
    if (log === null) return;
    draft.discard();
    onsaved(log);
    onclose();
  }
</script>

<FormDialog {title} action={w('save')} {request} {problem} {draft} onsubmit={save} {onclose}>
  {#if about}<p class="note text">{about}</p>{/if}
  <TextField
    label={title} name="text" bind:value={draft.fields.text} max={TEXT_MAX} rows={5} first
  />
  {#if kind}<p class="quiet">{w(`hint.${kind}`)}</p>{/if}
</FormDialog>
