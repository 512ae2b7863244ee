<!-- A red plan's last question: what will sound, where, in which mode, and the site's name
     typed by hand, so that no stray click evacuates a town. -->
<script lang="ts">
  import type { Mode, Plan } from '../contract';
  import Preview from '../parts/Preview.svelte';
  import { siteName } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { t, type Key } from '../words/i18n.svelte';
  import LaunchFrame from './LaunchFrame.svelte';

  interface Props {
    plan: Plan;
    site: string;
    mode: Mode;
    onclose: () => void;
  }
  let { plan, site, mode, onclose }: Props = $props();

  const TITLES: Record<Mode, Key> = {
    real: 'launch.title', drill: 'launch.titleDrill', test: 'launch.titleTest',
  };

  const people = $derived(plan.people?.[site]);
  const callsGroup = $derived(plan.preview.some((step) => step.kind === 'group.call'));
  const about = $derived({ site: siteName(site) });
  let typed = $state('');
  let wrong = $state(false);

  const right = $derived.by(() => {
    const plain = (text: string) => text.trim().normalize('NFKC').toLowerCase();
    const seen = live.site(site);
    const names = [site, seen?.name_zh ?? site, seen?.name_en ?? site];
    return names.some((name) => plain(name) === plain(typed));
  });

  function check(): boolean {
    wrong = !right;
    return right;
  }
</script>

<LaunchFrame
  {plan} {site} {mode} {onclose} title={TITLES[mode]} name="launch" {check} ready={right}
>
  {#snippet what()}
    <h3>{t('plans.sounds')}</h3>
    <Preview {plan} {site} />
    {#if people !== undefined && (people > 0 || !callsGroup)}
      <p class="people" data-testid="launch-people">
        {t('launch.people')} <b class="num">{people > 0
          ? t('launch.somePeople', { n: people }) : t('launch.noPeople')}</b>
      </p>
    {/if}
  {/snippet}
  {#snippet asks()}
    <label class="type">
      <span>{t('launch.type', about)}</span>
      <input
        type="text"
        bind:value={typed}
        oninput={() => (wrong = false)}
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        aria-invalid={wrong}
        aria-describedby="launch-hint"
        data-first
        data-testid="launch-typed"
      />
      <span id="launch-hint" class="small" class:wrong role={wrong ? 'alert' : undefined}>
        {wrong ? t('launch.wrong', about) : t('launch.typeHint')}
      </span>
    </label>
  {/snippet}
</LaunchFrame>

<style>
  h3 {
    margin-bottom: 0.4rem;
    color: var(--ink-2);
  }

  .people {
    margin-top: 0.5rem;
  }

  .type {
    display: grid;
    gap: 0.3rem;
    font-weight: 650;
  }

  .type input {
    min-height: 2.6rem;
    font-size: var(--t-l);
    font-weight: 650;
  }

  .type .small {
    color: var(--ink-3);
    font-weight: 400;
  }

  .type .wrong {
    color: var(--fault);
    font-weight: 650;
  }
</style>
