<!-- Ticks sites. Their ids are joined by spaces, as a draft stores them. -->
<script lang="ts">
  import { siteChoices } from '../search/choices';
  import { siteName } from '../state/acts';

  let { label, value = $bindable() }: { label: string; value: string } = $props();
  const chosen = $derived(value.split(' ').filter((site) => site !== ''));

  function toggle(site: string, isChosen: boolean) {
    value = (isChosen ? [...chosen, site] : chosen.filter((one) => one !== site)).join(' ');
  }
</script>

<fieldset>
  <legend>{label}</legend>
  <div class="sites">
    {#each siteChoices(chosen) as site (site)}
      <label class="check">
        <input
          type="checkbox" data-site={site}
          bind:checked={() => chosen.includes(site), (isChosen) => toggle(site, isChosen)}
        />
        {siteName(site)}
      </label>
    {/each}
  </div>
</fieldset>

<style>
  .sites {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(10rem, 1fr));
    column-gap: 0.6rem;
  }

  label {
    min-height: 2rem;
  }
</style>
