<!-- Evidence, one pip a speaker: how many reached which grade. Never rounded up. -->
<script lang="ts">
  import type { Attempt } from '../contract';
  import { t, word } from '../words/i18n.svelte';

  const PIPS_MAX = 24;

  interface Props {
    attempt: Attempt;
    /** Evidence of another site may not come until the page is over. */
    here: boolean;
  }
  let { attempt, here }: Props = $props();
  const over = $derived(attempt.result !== null);
  const unheard = $derived(!over && !here && attempt.grade === null);
  /** What is received while it sounds was played afterwards. */
  const grade = $derived.by(() => {
    if (unheard) return t('runs.proofLater');
    if (attempt.grade === null) return t(over ? 'grade.none.over' : 'runs.noProof');
    return word('grade', over && attempt.grade === 'receiving' ? 'receiving.over' : attempt.grade);
  });
  const said = $derived(
    attempt.grade === null
      ? grade : t('runs.reachedOf', { n: attempt.reached, of: attempt.of, grade }),
  );
  const whole = $derived(attempt.reached >= attempt.of && attempt.of > 0);
</script>

<span class="reach" class:whole class:over title={said}>
  {#if attempt.of > 0 && attempt.of <= PIPS_MAX}
    <svg width={attempt.of * 6} height="12" aria-hidden="true">
      {#each { length: attempt.of } as _, at (at)}
        <rect class:on={at < attempt.reached} x={at * 6} y="1" width="4.5" height="10" rx="1" />
      {/each}
    </svg>
  {:else if attempt.of > 0}
    <progress max={attempt.of} value={attempt.reached} aria-hidden="true"></progress>
  {/if}
  <span class="num figure" aria-hidden="true">{unheard ? '–' : attempt.reached}/{attempt.of}</span>
  <span class="grade" aria-hidden="true">
    {grade}
  </span>
  <span class="sr">{said}</span>
</span>

<style>
  .reach {
    display: inline-flex;
    align-items: center;
    gap: 0.5rem;
    font-size: var(--t-s);
    white-space: nowrap;
  }

  rect {
    fill: var(--panel);
    stroke: var(--line-2);
    stroke-width: 1;
  }

  .on {
    fill: var(--info);
    stroke: var(--info);
  }

  .over .on {
    fill: var(--warn);
    stroke: var(--warn);
  }

  .whole .on {
    fill: var(--ok);
    stroke: var(--ok);
  }

  progress {
    width: 7rem;
    height: 0.6rem;
    accent-color: var(--info);
  }

  .figure {
    font-weight: 650;
  }

  .grade {
    color: var(--ink-2);
  }
</style>
