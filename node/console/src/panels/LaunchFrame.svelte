<!-- What both questions before a launch share: which plan, where, in which mode, what else to
     know, and the two buttons. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Mode, Plan } from '../contract';
  import Dialog from '../parts/Dialog.svelte';
  import HealthMark from '../parts/HealthMark.svelte';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import ModeBadge from '../parts/ModeBadge.svelte';
  import { launch, siteName } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { named, t, translator, word, type Key } from '../words/i18n.svelte';
  import LaunchNotes from './LaunchNotes.svelte';

  interface Props {
    plan: Plan;
    site: string;
    mode: Mode;
    onclose: () => void;
    title: Key;
    name: 'launch' | 'start';
    /** What is still missing, if anything; `undefined`: nothing is asked, and Enter starts. */
    check?: () => boolean;
    ready?: boolean;
    /** What the plan does. */
    what: Snippet;
    /** What is asked. */
    asks: Snippet;
  }
  let {
    plan, site, mode, onclose, title, name, check, ready = true, what, asks,
  }: Props = $props();

  const w = translator({
    realWithoutPage: ['实战：各步骤都会真实执行', 'For real: every step is carried out'],
  });

  const seen = $derived(live.site(site));
  const pages = $derived(plan.preview.some((step) => step.zones.length > 0));

  function go() {
    if (check?.() === false) return;
    launch(plan, site, mode);
    onclose();
  }
</script>

<Dialog
  title="{t(title)}: {named(plan)}"
  testid="{name}-dialog"
  look={mode === 'real' ? 'real' : 'drill'}
  level={plan.level}
  wide={check !== undefined}
  {onclose}
  onsubmit={go}
>
  <p class="line">
    <ModeBadge {mode} />
    <LevelBadge level={plan.level} />
    <span class="at">
      {#if seen}<HealthMark health={seen.health} />{/if}<b>{siteName(site)}</b>
    </span>
  </p>
  <p>{mode === 'real' && !pages ? w('realWithoutPage') : word('mode', `${mode}What`)}</p>
  <div class="what">{@render what()}</div>
  <LaunchNotes {plan} {site} {mode} />
  {@render asks()}

  {#snippet actions()}
    <button type="button" onclick={onclose} data-testid="{name}-cancel">
      {t('dialog.cancel')}
    </button>
    <button
      type="submit"
      class={mode === 'real' ? 'urgent' : 'drill'}
      aria-disabled={!ready}
      data-first={check === undefined ? '' : undefined}
      data-testid="{name}-go"
    >
      {t(`launch.go.${mode}` as Key)}
    </button>
  {/snippet}
</Dialog>

<style>
  .line {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.4rem 0.8rem;
  }

  .at {
    display: inline-flex;
    align-items: center;
    gap: 0.4rem;
    font-size: var(--t-l);
  }

  .what {
    padding: 0.7rem 0.8rem;
    border-radius: var(--r-m);
    background: var(--raised);
  }
</style>
