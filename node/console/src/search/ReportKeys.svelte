<!-- Downloads a report. It is fetched first, so that a refusal is not saved as a file. -->
<script lang="ts">
  import { saveFile } from '../forms/saving';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { download } from '../state/api';
  import { prefs } from '../state/prefs.svelte';
  import { Requester } from '../state/requester.svelte';
  import { incidentPath } from './contract';
  import { w } from './words';

  const FORMATS = ['pdf', 'docx', 'bundle'] as const;
  /** A bundle may have 256 MiB. */
  const DOWNLOAD_TIMEOUT_MS = 600_000;
  /** A file's name holds 255 bytes. */
  const NAME_CHARS_MAX = 60;

  let { id, title, onexported }: { id: string; title: string; onexported: () => void } = $props();
  const request = new Requester();

  async function save(format: string) {
    const path = `${incidentPath(id)}/report?format=${format}&lang=${prefs.lang}`;
    const file = await request.run(() => download(path, DOWNLOAD_TIMEOUT_MS));
    if (file === null) return;
    const name = [...title].slice(0, NAME_CHARS_MAX).join('') + file.name.slice(file.name.lastIndexOf('.'));
    saveFile(file, name);
    onexported();
  }
</script>

{#each FORMATS as format (format)}
  <button
    type="button" aria-disabled={request.busy} onclick={() => void save(format)}
    title={format === 'bundle' ? w('bundleHint') : undefined} data-testid="report-{format}"
    data-staff={format === 'bundle' ? '' : undefined}
  >
    <Icon name="down" size={14} />{w(`report.${format}`)}
  </button>
{/each}
<span role="status">{request.busy ? w('makingReport') : ''}</span>
{#if request.trouble !== null}<div><Trouble text={request.trouble} /></div>{/if}

<style>
  div {
    flex: 1 0 100%;
  }
</style>
