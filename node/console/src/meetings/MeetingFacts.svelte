<!-- Where, when and by whom a meeting was opened, and how long it lasts. -->
<script lang="ts">
  import { actorName, siteName } from '../state/acts';
  import { clock } from '../state/clock.svelte';
  import { link } from '../state/route.svelte';
  import { span, t } from '../words/i18n.svelte';
  import { toTheMinute } from '../words/time';
  import type { MeetingSummary } from './contract';
  import { w } from './words';

  let { meeting }: { meeting: MeetingSummary } = $props();
  const { site, opened, ended_ms, run, joined } = $derived(meeting);
  const at = $derived(toTheMinute(opened.at_ms, clock.node));
</script>

<p class="row quiet num">
  <span>{siteName(site)}</span>
  {#if run}<a href={link.run(site, run)}>{w('byPlan', { at })}</a>
  {:else}<span>{w('openedBy', { who: actorName(opened), at })}</span>{/if}
  <span>{span((ended_ms ?? clock.node) - opened.at_ms)}</span>
  {#if ended_ms === null}<span>{t('conf.joined', { n: joined })}</span>{/if}
</p>
