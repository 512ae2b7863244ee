<!-- Issues a personal link to a meeting. A name and Enter are enough. -->
<script lang="ts">
  import HolderFields from '../field/HolderFields.svelte';
  import { holderOf, newHolder } from '../field/holder';
  import WayFields from '../field/WayFields.svelte';
  import { w as fieldWord } from '../field/words';
  import FormDialog from '../forms/FormDialog.svelte';
  import { Writer } from '../forms/writer.svelte';
  import type { MeetingLink } from './contract';
  import { LINK_TIMEOUT_MS } from './opening';
  import { w } from './words';

  interface Props {
    path: string;
    onissued: (link: MeetingLink) => void;
    onclose: () => void;
  }

  let { path, onissued, onclose }: Props = $props();
  const form = $state(newHolder());
  const request = new Writer();
  let problem = $state<string | null>(null);

  async function onsubmit() {
    const body = holderOf(form);
    problem = body.name || body.person ? null : fieldWord('nameMissing');
    if (problem !== null) return;
    const options = { method: 'POST', body, timeoutMs: LINK_TIMEOUT_MS } as const;
    const link = await request.writeOnce<MeetingLink>(body, path, options);
    if (link) onissued(link);
  }
</script>

<FormDialog title={fieldWord('issue')} action={fieldWord('issue')} {request} {problem} {onsubmit} {onclose}>
  <HolderFields
    label={w('guestName')} hint={w('guestNameHint')} bind:name={form.name} bind:person={form.person}
  />
  <WayFields bind:way={form.way} bind:origin={form.origin} />
</FormDialog>
