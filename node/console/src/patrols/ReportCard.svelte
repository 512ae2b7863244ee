<!-- One report. Its files may lie behind a satellite, so they load only when it is opened. -->
<script lang="ts">
  import type { Schemas } from '../contract';
  import { pictureLink } from '../field/contract';
  import { fieldUnits } from '../field/units.svelte';
  import { saveFile } from '../forms/saving';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { minute } from '../search/times';
  import { actorName, siteName } from '../state/acts';
  import { download } from '../state/api';
  import { Requester } from '../state/requester.svelte';
  import { session } from '../state/session.svelte';
  import { w } from './words';

  interface Props {
    report: Schemas['PatrolReport'];
    isOpen: boolean;
    isOnMap?: boolean;
  }
  let { report, isOpen, isOnMap = false }: Props = $props();

  const DOWNLOAD_TIMEOUT_MS = 120_000;
  const FORMATS = [['docx', 'Word'], ['pdf', 'PDF']] as const;
  const request = new Requester();
  let hasFailed = $state(false);
  const isDanger = $derived(report.danger !== 'none');
  const place = $derived([siteName(report.site), report.section, report.chainage].join(' ').trim());
  const who = $derived([...new Set([report.unit, report.reporter])].join(' · '));
  const position = $derived(report.position
    ? w('position', { lon: report.position.lon.toFixed(5), lat: report.position.lat.toFixed(5) })
    : w('noPosition'));
  const accuracyM = $derived(report.position?.accuracy_m);
  const isSending = $derived(fieldUnits.open.some((one) => (
    one.id === report.link && fieldUnits.standing(one) === 'sending'
  )));

  const draft = (format: string) => request.run(async () => saveFile(await download(
    `/api/v1/patrol-reports/${report.id}/first-report?format=${format}`, DOWNLOAD_TIMEOUT_MS,
  )));
</script>

<article data-testid="patrol-report">
  <div class="row">
    {#if report.level}<LevelBadge level={report.level} words={w(report.danger)} solid />
    {:else}<span class="tag">{w(report.danger)}</span>{/if}
    {#if isOpen}<b class="grow">{place}</b>
    {:else}<a class="grow" href="#/patrols/reports/{report.id}">{place}</a>{/if}
    {#if report.acknowledged}
      {@const by = report.acknowledged}
      <span class="quiet">{w('acknowledged', { who: actorName(by), at: minute(by.at_ms) })}</span>
    {:else if isDanger}<span class="tag tone-strong">{w('unacknowledged')}</span>{/if}
    <span class="num">{minute(report.made_ms)}</span>
  </div>
  {#if report.remark}<p class="remark">{report.remark}</p>{/if}
  <p class="row quiet">
    <span>{who}</span>
    <span class="num">{position} {accuracyM ? w('accuracy', { n: accuracyM }) : ''}</span>
    {#if isDanger && report.position && !isOnMap}
      <a href="#/map/danger/{report.id}">{w('onMap')}</a>
    {/if}
    {#if isSending}<a href={pictureLink(report.link)}>{w('watch')}</a>{/if}
    {#if report.is_late}<span>{w('cameLate', { at: minute(report.received_ms) })}</span>{/if}
    {#if !isOpen && report.photos.length > 0}
      <span>{w('photos', { n: report.photos.length })}</span>
    {/if}
    {#if !isOpen && report.voice}<span>{w('voice')}</span>{/if}
    {#if report.photos_awaited > 0}<span>{w('photosAwaited', { n: report.photos_awaited })}</span>{/if}
    {#if report.is_voice_awaited}<span>{w('voiceAwaited')}</span>{/if}
  </p>
  {#if isOpen}
    {#if isDanger && !session.isViewer}
      <div class="row">
        {#each FORMATS as [format, name] (format)}
          <button
            type="button" aria-disabled={request.busy} onclick={() => draft(format)}
            data-testid="first-report-{format}"
          >
            {w('firstReport')} · {name}
          </button>
        {/each}
      </div>
    {/if}
    <Trouble text={hasFailed ? w('fileFailed') : request.trouble} />
    {#if report.voice}
      <audio
        controls preload="none" src={report.voice} aria-label={w('voice')}
        onerror={() => (hasFailed = true)}
      ></audio>
    {/if}
    <div class="photos">
      {#each report.photos as src, nth (src)}
        <a href={src} target="_blank" rel="noreferrer">
          <img {src} alt={w('photo', { n: nth + 1 })} onerror={() => (hasFailed = true)} />
        </a>
      {/each}
    </div>
  {/if}
</article>

<style>
  article {
    display: grid;
    gap: 0.4rem;
    padding-bottom: 0.85rem;
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  .row {
    flex-wrap: wrap;
    gap: 0.2rem 0.85rem;
  }

  .grow {
    flex-basis: auto;
  }

  .remark {
    white-space: pre-wrap;
  }

  .photos {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(22rem, 100%), 1fr));
    gap: 0.6rem;
  }

  img {
    display: block;
    width: 100%;
  }

  audio {
    max-width: 100%;
  }
</style>
