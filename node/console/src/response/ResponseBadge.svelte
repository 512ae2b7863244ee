<!-- The gravest response in force, and the level that alarms propose. It is always loaded, so it
     has its own few words. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { prefs } from '../state/prefs.svelte';
  import { NUMERALS, POLL_INTERVAL_MS, responses } from './responses';

  const HAZARDS_ZH = { flood: '防洪', drought: '抗旱', typhoon: '防台风' };

  const answer = $derived(responses.error === null ? responses.value : undefined);
  const gravest = $derived(answer?.responses?.find((one) => one.measures));
  const level = $derived(gravest?.measures?.level);
  const text = $derived.by(() => {
    const [isZh, proposed] = [prefs.lang === 'zh', answer?.proposed];
    return [
      gravest && level && (isZh
        ? `${HAZARDS_ZH[gravest.hazard]}${NUMERALS[level]}级响应`
        : `Level ${level} ${gravest.hazard} response`),
      proposed && (isZh ? `建议启动${NUMERALS[proposed]}级响应` : `Level ${proposed} response proposed`),
    ].filter(Boolean).join(' · ');
  });

  onMount(() => {
    const stop = responses.follow(['response', 'alarm'], POLL_INTERVAL_MS);
    return () => {
      stop();
      // The next person to sign in may have other rights.
      responses.set(undefined);
    };
  });
</script>

{#if text}
  <a
    class="note tone-{level === 'I' || level === 'II' ? 'bad' : 'warn'}" href="#/response"
    data-testid="response-badge"
  >{text}</a>
{/if}

<style>
  a {
    padding-block: 0.25rem;
    font-weight: 650;
  }
</style>
