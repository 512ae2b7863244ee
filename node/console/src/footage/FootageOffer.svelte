<!-- Lets a page open the footage of a moment. The player's code is loaded by the first press. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import Dialog from '../parts/Dialog.svelte';
  import { Polled } from '../state/polled.svelte';
  import { t } from '../words/i18n.svelte';
  import { OVERVIEW_PATH, recordedAt, type Overview, type Recorded } from './contract';

  const overview = new Polled<Overview>(OVERVIEW_PATH);
  let opened = $state.raw<{ cameras: Recorded[]; atMs: number } | null>(null);
  const onclose = () => (opened = null);

  onMount(() => void overview.read());

  /** Without sites, all count. */
  function camerasAt(sites: string[]): Recorded[] {
    const all = overview.value?.cameras.map(({ site }) => site) ?? [];
    return recordedAt(overview.value, sites.length > 0 ? sites : all);
  }

  export const hasCameras = (sites: string[]) => camerasAt(sites).length > 0;

  export function open(sites: string[], atMs: number) {
    opened = { cameras: camerasAt(sites), atMs };
  }
</script>

{#if opened}
  {#await import('./FootageDialog.svelte') then { default: FootageDialog }}
    <FootageDialog {...opened} {onclose} />
  {:catch}
    <Dialog title={t('app.broken')} testid="not-loaded" {onclose}>
      <button type="button" onclick={() => location.reload()}>{t('recordings.reload')}</button>
    </Dialog>
  {/await}
{/if}
