<!-- One alarm: where, what, since when, whether it is over, and who has acknowledged it. -->
<script lang="ts">
  import type { Alarm } from '../contract';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { actorName, siteName } from '../state/acts';
  import { clock } from '../state/clock.svelte';
  import { Requester } from '../state/requester.svelte';
  import { link } from '../state/route.svelte';
  import { named, t } from '../words/i18n.svelte';
  import { moment } from '../words/time';

  let { alarm }: { alarm: Alarm } = $props();

  const requester = new Requester();
  const site = $derived(siteName(alarm.site));
  const text = $derived(named({ name_zh: alarm.text_zh, name_en: alarm.text_en }));
  const at = (ms: number) => moment(ms, clock.node);

  function acknowledge(event: MouseEvent) {
    // The second half of a double click lands on the alarm that has moved up.
    if (event.detail > 1) return;
    const path = `/api/v1/alarms/${encodeURIComponent(alarm.id)}/acknowledge`;
    void requester.send(path, { method: 'POST' });
  }
</script>

<li
  data-testid="alarm-{alarm.id}" data-kind={alarm.kind}
  data-acknowledged={alarm.acknowledged !== null} data-cleared={alarm.cleared_ms !== null}
>
  <div class="grow">
    <p>
      <b>{text}</b>
      <a href={link.site(alarm.site)}>{site}</a>
      <span class="num small">{at(alarm.raised_ms)}</span>
      {#if alarm.kind === 'call_back_failed'}
        <!-- It counts as cleared only so that acknowledging it is enough. -->
        <b class="small active">{t('alarms.notReached')}</b>
      {:else if alarm.cleared_ms === null}
        <b class="small active">{t('alarms.active')}</b>
      {:else}
        <b class="num small cleared">{t('alarms.cleared', { at: at(alarm.cleared_ms) })}</b>
      {/if}
      {#if alarm.acknowledged !== null}
        <span class="num small">
          {t('alarms.acknowledged', {
            who: actorName(alarm.acknowledged), at: at(alarm.acknowledged.at_ms),
          })}
        </span>
      {/if}
    </p>
    {#if alarm.acknowledged === null}<Trouble text={requester.trouble} />{/if}
  </div>
  {#if alarm.acknowledged === null}
    <button
      type="button" aria-disabled={requester.busy} onclick={acknowledge}
      aria-label={t('alarms.acknowledgeOf', { site, text })} data-testid="acknowledge-{alarm.id}"
    >
      <Icon name="check" size={14} />{t('alarms.acknowledge')}
    </button>
  {/if}
</li>

<style>
  li {
    display: flex;
    gap: 0.7rem;
    align-items: center;
    min-height: 2.3rem;
    padding-block: 0.1rem;
  }

  li:not(:first-child) {
    border-top: 1px solid var(--line);
  }

  p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6rem;
    align-items: baseline;
    overflow-wrap: anywhere;
  }

  button:focus-visible {
    outline-offset: -3px;
  }

  .active {
    color: var(--bad);
  }

  .cleared {
    color: var(--ok);
  }
</style>
