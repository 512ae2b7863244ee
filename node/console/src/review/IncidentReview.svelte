<!-- An incident's lessons and follow-up actions. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import Icon from '../parts/Icon.svelte';
  import { Polled } from '../state/polled.svelte';
  import { FALLBACK_MS } from '../state/refresh';
  import { READ_INTERVAL_MIN_MS, reviewPath, type Items } from './contract';
  import ItemDialog from './ItemDialog.svelte';
  import ItemList from './ItemList.svelte';
  import { w } from './words';

  const KINDS = ['lesson', 'action'] as const;

  let { id, mayWrite }: { id: string; mayWrite: boolean } = $props();
  const review = new Polled<Items>(() => reviewPath(id));
  const onwritten = () => review.read();
  let adding = $state<(typeof KINDS)[number] | null>(null);

  onMount(() => review.follow(['incident'], READ_INTERVAL_MIN_MS, () => FALLBACK_MS));
</script>

{#if review.error !== null}<ReadState polled={review} />{/if}
<div class="review" data-testid="review">
  {#each KINDS as kind (kind)}
    {@const items = review.value?.items.filter((one) => !one.action === (kind === 'lesson'))}
    <section>
      <div class="row">
        <h4>
          {w(kind)}
          {#if items}<span class="count quiet">{items.length}</span>{/if}
        </h4>
        {#if mayWrite}
          <button type="button" onclick={() => (adding = kind)} data-testid="review-add-{kind}">
            <Icon name="plus" size={14} />{w(`add.${kind}`)}
          </button>
        {/if}
      </div>
      <ItemList items={items ?? []} {onwritten} />
    </section>
  {/each}
</div>
{#if adding}
  <ItemDialog incident={id} purpose={`add.${adding}`} {onwritten} onclose={() => (adding = null)} />
{/if}

<style>
  .review {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(30rem, 100%), 1fr));
    gap: 0.85rem 2rem;
  }

  .row {
    justify-content: space-between;
  }
</style>
