<!-- Chooses the site whose outlets are shown. -->
<script lang="ts">
  import { live } from '../../state/live.svelte';
  import { link } from '../../state/route.svelte';
  import { named } from '../../words/i18n.svelte';
  import Outlets from './Outlets.svelte';
  import { w } from './words';

  let { siteId }: { siteId: string | null } = $props();
  const site = $derived((live.site(siteId ?? '') ?? live.here)?.id);
  const choose = (id: string) => location.replace(link.admin(`outlets/${encodeURIComponent(id)}`));
</script>

<p>
  <select
    value={site} aria-label={w('site')} data-testid="outlets-site"
    onchange={({ currentTarget }) => choose(currentTarget.value)}
  >
    {#each live.sites as one (one.id)}<option value={one.id}>{named(one)}</option>{/each}
  </select>
  <span class="quiet">{w('scope')}</span>
</p>
{#if site}{#key site}<Outlets {site} />{/key}{/if}

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.3rem 1rem;
    padding: 0.5rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  select {
    max-width: 100%;
  }
</style>
