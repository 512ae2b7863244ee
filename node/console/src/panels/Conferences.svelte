<!-- The conference board: who is in which conference, and orders to those that this
     node takes part in. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { meetingList } from '../meetings/opening';
  import Empty from '../parts/Empty.svelte';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { t } from '../words/i18n.svelte';
  import ConferenceCard from './ConferenceCard.svelte';

  const REST_INTERVAL_MS = 1_000;

  const meetings = meetingList();
  const withVideo = $derived(new Set(meetings.value?.meetings.map(({ id }) => id)));
  const all = $derived(
    [...(live.conferences ?? [])].sort((a, b) => (
      Number(b.here) - Number(a.here) || a.since_ms - b.since_ms
    )),
  );

  onMount(() => meetings.follow(['meeting'], REST_INTERVAL_MS));
</script>

<section class="panel" aria-labelledby="detail-title" data-testid="conferences">
  <div class="panel-head">
    <h2 id="detail-title" tabindex="-1">{t('conf.title')}</h2>
    <span class="count quiet">{all.length}</span>
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex : it scrolls, so keys must reach it -->
  <div class="panel-body" tabindex="0" role="group" aria-labelledby="detail-title">
    {#if live.conferences === null}
      <Empty title={t('app.loading')} testid="conferences-loading" />
    {:else if all.length === 0}
      <Empty
        title={t('conf.none')} remedy={{ title: t('people.tickHint'), href: link.people }}
        testid="conferences-empty"
      />
    {:else}
      <div class="cards">
        {#each all as conference (conference.id)}
          <ConferenceCard {conference} isMeeting={withVideo.has(conference.id)} />
        {/each}
      </div>
    {/if}
  </div>
</section>

<style>
  .cards {
    display: grid;
    gap: 0.7rem;
    padding: 0.7rem;
  }
</style>
