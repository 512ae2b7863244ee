<!-- The alarm that a station is in, by colour, bars and words. -->
<script lang="ts">
  import type { AlarmLevel } from '../contract';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { w } from './words';

  let { level }: { level: AlarmLevel | null } = $props();
</script>

{#if level !== null}
  <b class="level-{level}" data-testid="station-alarm"><LevelBadge {level} />{w('alarm')}</b>
{/if}

<style>
  b {
    display: inline-flex;
    gap: 0.25em;
    padding: 0 0.4rem;
    border: 2px solid var(--level);
    border-radius: var(--r-s);
    font-weight: 600;
    white-space: nowrap;
  }
</style>
