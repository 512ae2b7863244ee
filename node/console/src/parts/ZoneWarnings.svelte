<!-- Which of the zones that are about to be paged will probably hear nothing. -->
<script lang="ts">
  import type { Zone } from '../contract';
  import { live } from '../state/live.svelte';
  import { isOffLine, isSilent, soundingIn } from '../state/sounding';
  import { t } from '../words/i18n.svelte';
  import { zoneNames } from '../words/zone-names';
  import Icon from './Icon.svelte';

  interface Props {
    zones: Zone[];
    /** Those that do not play what is being spoken. */
    unheard?: Zone[];
  }
  let { zones, unheard = [] }: Props = $props();

  /** Zones whose page failed. Nothing else is known beforehand about another site's zone. */
  const failed = $derived(new Set(
    live.short.flatMap(({ run }) => run.steps).flatMap(({ targets }) => targets)
      .filter(({ state }) => state !== 'running')
      .filter(({ attempts }) => attempts.length > 0 && attempts.every((one) => one.reached === 0))
      .map(({ zone }) => zone),
  ));

  function warningOf(zone: Zone) {
    if (isOffLine(zone)) return 'offLine';
    if (unheard.includes(zone) || isSilent(zone, live.clock)) return 'silent';
    if (soundingIn(zone)) return null;
    if (live.site(zone.site)?.health === 'cut') return 'cut';
    return zone.registered === null && failed.has(zone.id) ? 'failed' : null;
  }
</script>

{#each ['offLine', 'silent', 'cut', 'failed'] as const as warning (warning)}
  {@const some = zones.filter((zone) => warningOf(zone) === warning)}
  {#if some.length > 0}
    {@const text = t(`broadcast.warn.${warning}`, { zones: zoneNames(some) })}
    <p class="note tone-fault" role="alert" title={text} data-testid="zones-warning-{warning}">
      <Icon name="mute" size={14} /><b>{text}</b>
    </p>
  {/if}
{/each}

<style>
  p {
    width: 100%;
    padding-block: 0.2rem;
  }

  b {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
</style>
