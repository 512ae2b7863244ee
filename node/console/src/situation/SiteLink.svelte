<!-- How a site is heard: over what, how fast, and how old the news is. -->
<script lang="ts">
  import type { SiteSeen } from '../contract';
  import { live } from '../state/live.svelte';
  import { getPast } from '../state/past';
  import { ago, t, word } from '../words/i18n.svelte';
  import { w } from './words';

  let { site, isBrief = false }: { site: SiteSeen; isBrief?: boolean } = $props();

  const past = getPast();
  /** What the node said of sites is old news once it is silent itself. */
  const health = $derived(live.link === 'lost' && !past ? 'unknown' : site.health);
  const isHeard = $derived(health === 'ok');
  /** As measured: the directory only says what it should be. */
  const trips = $derived(site.nodes.flatMap((node) => (node.connected ? node.rtt_ms ?? [] : [])));
</script>

<span class="num {isHeard || health === 'no-node' ? 'quiet' : 'fault'}">
  {past && isHeard ? w('noLoss') : word('health', health)}
  {#if site.here}· {t('sites.here')}
  {:else if !past}
    {#if site.age_ms !== null}· {ago(live.siteAge(site))}{/if}
    {#if site.link && !isBrief}· {word('link', site.link.kind)}{/if}
    {#if isHeard && trips.length > 0 && !isBrief}{Math.min(...trips)} ms{/if}
  {/if}
</span>
