<!-- A wall of 1, 4, 9 or 16 pictures, of one site or of all. Cameras that a person has placed come
     first, then those that give a picture, the own site's before others. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { fieldUnits } from '../field/units.svelte';
  import Empty from '../parts/Empty.svelte';
  import { adding } from '../parts/remedy';
  import Segmented from '../parts/Segmented.svelte';
  import SiteChoice from '../parts/SiteChoice.svelte';
  import { allCameras } from '../state/cameras';
  import { live } from '../state/live.svelte';
  import { keep, stored } from '../state/prefs.svelte';
  import { viewers } from '../state/viewers.svelte';
  import { t, translator } from '../words/i18n.svelte';
  import CameraTiles from './CameraTiles.svelte';
  import { arranged, SIZES, sizeOf, swapped } from './wall';

  let { site = '' }: { site?: string | undefined } = $props();

  const w = translator({
    size: ['分屏', 'Pictures at once'],
    earlier: ['上一页', 'Previous page'],
    later: ['下一页', 'Next page'],
  });
  const options = SIZES.map((id) => ({ id, title: String(id), testid: `wall-${id}` }));

  let chosenSize = $state(stored('wall.size'));
  let placed = $state(stored('wall.order')?.split(',') ?? []);
  /** The index of a camera that stays in sight when the size changes. */
  let first = $derived.by(() => (void site, 0));

  const isKnown = $derived(live.cameras !== null && live.overview !== null);
  const areUnitsKnown = $derived(fieldUnits.polled.value !== undefined);
  /** As they were when the view was opened or the site chosen: no tile moves under a finger. */
  const offline = $derived.by(() => {
    void [site, isKnown, areUnitsKnown];
    return untrack(() => new Set(allCameras().flatMap(({ id, site: at }) => {
      const isUnreachable = ['cut', 'no-node'].includes(live.site(at)?.health ?? '');
      return isUnreachable || viewers.isOffline(id) || fieldUnits.isIdle(id) ? [id] : [];
    })));
  });
  const cameras = $derived(arranged(
    allCameras()
      .filter((one) => site === '' || fieldUnits.siteOf(one) === site)
      .sort((a, b) => Number(offline.has(a.id)) - Number(offline.has(b.id))),
    placed,
  ));
  const size = $derived(sizeOf(chosenSize, cameras.length));
  const pages = $derived(Math.ceil(cameras.length / size));
  const page = $derived(Math.min(Math.floor(first / size), pages - 1));

  function resize(to: number) {
    chosenSize = String(to);
    keep('wall.size', chosenSize);
  }

  function turn(by: number) {
    first = ((page + by + pages) % pages) * size;
  }

  function swap(one: string, other: string) {
    placed = swapped(cameras.map(({ id }) => id), placed, one, other);
    keep('wall.order', placed.join());
  }
</script>

<section class="panel" aria-labelledby="detail-title" data-testid="pictures">
  <div class="panel-head">
    <h2 id="detail-title" tabindex="-1">{t('pictures.title')}</h2>
    <span class="count quiet">{cameras.length}</span>
    <SiteChoice bind:site testid="pictures-site" />
    <span class="quiet hint grow">{t('pictures.hint')}</span>
    {#if pages > 1}
      <span class="pages">
        <button type="button" onclick={() => turn(-1)}>{w('earlier')}</button>
        <span class="num">{page + 1}/{pages}</span>
        <button type="button" onclick={() => turn(1)} data-testid="wall-next">{w('later')}</button>
      </span>
    {/if}
    {#if cameras.length > 1}
      <Segmented label={w('size')} {options} value={size} onchange={resize} />
    {/if}
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex : it scrolls, so keys must reach it -->
  <div class="panel-body" tabindex="0" role="group" aria-labelledby="detail-title">
    {#if cameras.length > 0}
      <CameraTiles {cameras} wall={{ size, from: page * size, swap }} />
    {:else if live.overview === null}
      <Empty title={t('app.loading')} testid="pictures-loading" />
    {:else if site !== ''}
      <Empty title={t('pictures.none')} testid="pictures-empty" />
    {:else}
      <Empty
        title={t('pictures.none')}
        remedy={live.cameras === null ? { title: t('pictures.unheard') } : adding('camera')} testid="pictures-empty"
      />
    {/if}
  </div>
</section>

<style>
  .panel-head {
    flex-wrap: wrap;
  }

  .hint {
    text-align: end;
  }

  .pages {
    display: flex;
    gap: 0.4rem;
    align-items: center;
  }

  @container page (width < 46rem) {
    .hint {
      display: none;
    }
  }
</style>
