<!-- The plan of an alarm: its run once there is one, and the offer until then. -->
<script lang="ts">
  import type { Alarm } from '../contract';
  import { place } from '../state/acts';
  import { catalogue } from '../state/catalogue.svelte';
  import { clicks } from '../state/clicks.svelte';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { named, t, translator } from '../words/i18n.svelte';
  import { dialogs } from './dialogs.svelte';
  import { planRun } from './ranking';
  import { minute, w } from './words';

  const cutWords = translator({
    why: ['该站失联，启动命令送不到。', 'The site is cut off; a launch does not reach it.'],
    call: ['电话联系值班', 'Call its officer'],
    callBrief: ['失联，电话联系', 'Cut off: call'],
    tryAnyway: ['仍尝试启动', 'Try to start anyway'],
  });

  let { alarm, isBrief = false }: { alarm: Alarm; isBrief?: boolean } = $props();

  const { site } = $derived(alarm);
  const plan = $derived(alarm.plan === null ? undefined : catalogue.plan(alarm.plan));
  const about = $derived({ plan: plan ? named(plan) : alarm.plan ?? '' });
  const run = $derived(planRun(alarm, live.runs)?.run);
  /** A launch is tried for two minutes, so it arrives only if the link returns by then. */
  const isCutOff = $derived(live.site(site)?.health === 'cut');
</script>

{#if run}
  {@const key = run.ended?.how === 'aborted' ? 'planStopped' : 'planStarted'}
  {@const title = alarm.started_plan ? t('alarms.started', about) : about.plan}
  <span class="ellipsis num" {title}>{w(key, { at: minute(run.started_ms) })}</span>
  <a class="nowrap" href={link.run(site, run.id)} data-testid="alarm-run">{w('view')}</a>
{:else if !alarm.started_plan && plan?.may[site]?.ok}
  {@const busy = clicks.busy(place.launch(plan.id, site))}
  {@const ask = () => busy || (dialogs.launching = { plan, site, mode: 'real' })}
  {#if !isCutOff}
    <button
      type="button" aria-disabled={busy} title={about.plan} data-testid="alarm-start"
      class:link={!isBrief} onclick={ask}
    >
      <span class="ellipsis">{isBrief ? w('start') : t('alarms.start', about)}</span>
    </button>
  {:else if isBrief}
    <a
      class="button nowrap" href={link.site(site)} title={cutWords('why')} data-testid="alarm-call"
    >
      {cutWords('callBrief')}
    </a>
  {:else}
    <span class="cut">
      <span class="why">{cutWords('why')} {t('alarms.offers', about)}</span>
      <a class="button" href={link.site(site)} data-testid="alarm-call">{cutWords('call')}</a>
      <button type="button" class="link" aria-disabled={busy} data-testid="alarm-try" onclick={ask}>
        {cutWords('tryAnyway')}
      </button>
    </span>
  {/if}
{:else if alarm.plan}
  <span class="ellipsis" title={about.plan} data-testid="alarm-plan">
    {t(alarm.started_plan ? 'alarms.started' : 'alarms.offers', about)}
  </span>
{/if}

<style>
  button {
    flex: 0 1 auto;
    min-width: 0;
    max-width: 100%;
  }

  button.link {
    padding-inline: 0;
  }

  .cut {
    display: flex;
    flex-wrap: wrap;
    gap: 0.29rem 0.57rem;
    align-items: center;
  }

  .why {
    flex-basis: 100%;
  }

  a {
    text-decoration: none;
  }
</style>
