<!-- Writes a site's situation report for a response. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import { Draft } from '../forms/draft.svelte';
  import FormDialog from '../forms/FormDialog.svelte';
  import TextField from '../forms/TextField.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { siteName } from '../state/acts';
  import { announcer } from '../state/announce.svelte';
  import { REPORT_MAX } from './contract';
  import { responses } from './responses';
  import { w } from './words';

  let { onclose, ...props }: { path: string; site: string; onclose: () => void } = $props();
  const { path, site } = untrack(() => ({ ...props }));
  const draft = new Draft(`${path}/${site}`, { text: '' });
  const request = new Writer();
  let problem = $state<string | null>(null);

  async function save() {
    const text = draft.fields.text.trim();
    problem = text === '' ? w('noReportText') : null;
    if (problem !== null || await request.write(path, { site, text }) === null) return;
    draft.discard();
    announcer.say(w('reported'));
    void responses.read();
    onclose();
  }
</script>

<FormDialog
  title={w('reportOf', { site: siteName(site) })} action={w('sendReport')}
  {request} {problem} {draft} onsubmit={save} {onclose}
>
  <TextField
    label={w('reportText')} name="text" bind:value={draft.fields.text} max={REPORT_MAX} rows={5} first
  />
</FormDialog>
