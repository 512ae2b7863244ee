<!-- The plans that go with a response or an incident. None starts without the usual question. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { waterRows } from '../alarms/ranking';
  import type { Plan } from '../contract';
  import { offeredSite } from '../drawers/launch-site';
  import ConfirmLaunch from '../panels/ConfirmLaunch.svelte';
  import Icon from '../parts/Icon.svelte';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { place, siteName } from '../state/acts';
  import { catalogue } from '../state/catalogue.svelte';
  import { clicks } from '../state/clicks.svelte';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { named, said, t } from '../words/i18n.svelte';
  import { kindWords } from './kinds';

  let { label, plans, sites }: { label: string; plans: string[]; sites: string[] } = $props();
  let chosen = $state<Record<string, string>>({});
  let asking = $state.raw<{ plan: Plan; site: string } | null>(null);
  const offered = $derived([...new Set(plans)].flatMap((id) => catalogue.plan(id) ?? []));
  const hasAlarmList = $derived(Boolean(live.alarms));
  /** A new alarm does not change the site under the pointer. */
  const alarms = $derived(
    hasAlarmList ? untrack(() => waterRows(live.alarms ?? []).map(([, [one]]) => one.site)) : [],
  );
</script>

{#snippet start(plan: Plan, site: string)}
  {@const about = { plan: named(plan) }}
  {@const may = plan.may[site]}
  {@const running = live.running.find((one) => (
    one.site === site && one.run.plan === plan.id && one.run.mode === 'real'
  ))}
  {#if running}
    <a href={link.run(site, running.run.id)}>{t('alarms.running', about)}</a>
  {:else if may?.ok}
    {@const busy = clicks.busy(place.launch(plan.id, site))}
    <button
      type="button" class={plan.level === 'red' ? 'urgent' : 'primary'} aria-disabled={busy}
      onclick={() => busy || (asking = { plan, site })} data-testid="offer-start"
    >
      <Icon name="wave" size={14} />{t('alarms.start', about)}
    </button>
  {:else}
    <span>{t('alarms.offers', about)}</span>
    {#if may}<span class="quiet">{said(may.why ?? '')}</span>{/if}
  {/if}
{/snippet}

{#if offered.length > 0}
  <ul class="stack" aria-label={label} data-testid="plan-offers" data-staff>
    {#each offered as plan (plan.id)}
      {@const possible = [...new Set(sites)].filter((one) => plan.sites.includes(one))}
      {@const site = possible.find((one) => one === chosen[plan.id])
        ?? offeredSite(plan, possible, alarms)}
      <li class="row" data-testid="offer-{plan.id}">
        <LevelBadge level={plan.level} />
        {#if site === undefined}
          {named(plan)}<span class="quiet">{kindWords('noPlanSite')}</span>
        {:else}
          {#if possible.length > 1}
            <select
              aria-label={kindWords('planSite', { plan: named(plan) })}
              bind:value={() => site, (one) => (chosen[plan.id] = one)}
            >
              {#each possible as one (one)}<option value={one}>{siteName(one)}</option>{/each}
            </select>
          {:else}{siteName(site)}{/if}
          {@render start(plan, site)}
        {/if}
      </li>
    {/each}
  </ul>
{/if}
{#if asking}<ConfirmLaunch {...asking} mode="real" onclose={() => (asking = null)} />{/if}

<style>
  li {
    padding-bottom: 0.3rem;
    border-bottom: 1px solid var(--line);
  }

  button, select {
    max-width: 100%;
  }

  button {
    white-space: normal;
  }
</style>
