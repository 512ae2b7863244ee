<!-- Downloads an order's form. It is fetched first, so that a refusal is not saved as a file. -->
<script lang="ts">
  import { saveFile } from '../forms/saving';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { download } from '../state/api';
  import { Requester } from '../state/requester.svelte';
  import { orderPath } from './contract';
  import { w } from './words';

  const FORMATS = ['pdf', 'docx'] as const;
  const DOWNLOAD_TIMEOUT_MS = 60_000;

  let { id }: { id: string } = $props();
  const request = new Requester();

  async function save(format: string) {
    const path = `${orderPath(id)}/form?format=${format}`;
    const file = await request.run(() => download(path, DOWNLOAD_TIMEOUT_MS));
    if (file !== null) saveFile(file);
  }
</script>

<span role="status">{request.busy ? w('preparing') : ''}</span>
{#each FORMATS as format (format)}
  <button
    type="button" aria-disabled={request.busy} onclick={() => void save(format)}
    data-testid="order-{format}"
  >
    <Icon name="down" size={14} />{w(`print.${format}`)}
  </button>
{/each}
<Trouble text={request.trouble} />
