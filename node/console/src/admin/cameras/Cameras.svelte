<!-- The cameras of the directory, and the search for more by ONVIF. -->
<script lang="ts">
  import { may } from '../directory.svelte';
  import Section from '../Section.svelte';
  import OnvifDialog from './OnvifDialog.svelte';
  import { w } from './words';

  let isSearching = $state(false);
</script>

<Section section="camera">
  {#snippet moreTools()}
    {#if may.configure()}
      <button type="button" onclick={() => (isSearching = true)} data-testid="onvif-open">
        {w('search')}
      </button>
    {/if}
  {/snippet}
</Section>
{#if isSearching}<OnvifDialog onclose={() => (isSearching = false)} />{/if}
