<!-- Hands a field unit's link over. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import { siteName } from '../state/acts';
  import { Polled } from '../state/polled.svelte';
  import { LINKS_PATH, type FieldLink } from './contract';
  import HandoverDialog from './HandoverDialog.svelte';
  import UnitFacts from './UnitFacts.svelte';
  import { fieldUnits } from './units.svelte';
  import { w } from './words';

  const REST_INTERVAL_MS = 1_000;

  let { link: first, onclose }: { link: FieldLink; onclose: () => void } = $props();
  const path = $derived(`${LINKS_PATH}/${first.id}`);
  /** Only this answer has the address. */
  const polled = new Polled<FieldLink>(() => path);
  const link = $derived(fieldUnits.all.find(({ id }) => id === first.id) ?? first);
  const { url, texts } = $derived(polled.value ?? first);

  onMount(() => polled.follow(['field_link'], REST_INTERVAL_MS));
</script>

<HandoverDialog
  {link} {path} {url} {texts} advice={w('scan')} testid="field-link" onsent={() => polled.read()}
  {onclose}
>
  <UnitFacts {link} />
  {#snippet noAddress()}
    {#if polled.value}<p>{w('noAddress', { site: siteName(link.issued_at) })}</p>
    {:else}<ReadState {polled} />{/if}
  {/snippet}
</HandoverDialog>
