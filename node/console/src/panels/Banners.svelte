<!-- What must not be overlooked: cut off, disconnected, not recorded. Each has its own
     words and its own place; none can be closed while it is true. -->
<script lang="ts">
  import Icon from '../parts/Icon.svelte';
  import { actorName, siteName } from '../state/acts';
  import { clock } from '../state/clock.svelte';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { retryNow } from '../state/stream';
  import { said, span, t } from '../words/i18n.svelte';
  import { hms, moment } from '../words/time';
  import OtherConsoles from './OtherConsoles.svelte';

  /** A reconnect within a moment is not worth a banner. */
  const PATIENCE_MS = 2_500;
  const SESSION_SOON_MS = 10 * 60_000;
  /** With more sites in emergency mode, the banner has room for their names only. */
  const DETAILED_SITES_MAX = 2;

  /** On a telephone the explanations are folded away until somebody asks for them. */
  let isOpen = $state(false);

  const overview = $derived(live.overview);
  const local = $derived(overview?.local_mode);
  const lost = $derived(
    live.link !== 'live' && (live.age === null ? live.tries > 0 : live.age > PATIENCE_MS),
  );
  const retryS = $derived(
    live.nextTryAt === null ? null : Math.ceil((live.nextTryAt - clock.now) / 1000),
  );
  const noWayOut = $derived(
    (overview?.lines ?? []).length > 0 && overview?.lines?.every((one) => one.state === 'down'),
  );
  const emergencySites = $derived(live.emergencySites ?? []);
  const endsSoon = $derived(
    session.who !== null && session.who.expires_ms - clock.node < SESSION_SOON_MS,
  );
</script>

<div class="banners" class:folded={!isOpen} data-testid="banners">
  {#if lost}
    <section class="banner lost" role="alert" data-testid="banner-lost">
      <Icon name="broken" size={20} />
      <h2>{t('banner.lost')}</h2>
      <p aria-live="off">
        {live.age === null ? t('banner.lostNever') : t('banner.lostWhat', { age: span(live.age) })}
        {#if live.refused}<b>{said(live.refused)}</b>{/if}
        {#if live.crowded}<b>{t('banner.crowded')}</b>{/if}
        <span class="num">
          {retryS !== null && retryS > 0
            ? t('banner.retryIn', { s: retryS, n: live.tries })
            : t('banner.retrying', { n: live.tries })}
        </span>
      </p>
      <button type="button" onclick={retryNow} data-testid="banner-retry">
        {t('banner.retryNow')}
      </button>
      {#if !live.crowded}<OtherConsoles />{/if}
    </section>
  {/if}

  {#if local?.on}
    <section class="banner local" role="alert" data-testid="banner-local">
      <Icon name="alert" size={26} />
      <h2><span class="plate">LOCAL MODE</span> {t('banner.local')}</h2>
      <p>
        {#if local.since_ms !== null}
          <strong class="num" aria-live="off">
            {t('banner.localSince', {
              at: hms(local.since_ms), age: span(clock.node - local.since_ms),
            })}
          </strong>
        {/if}
        <span class="what">{t('banner.localWhat')}</span>
      </p>
    </section>
  {:else if local?.suspect}
    <section class="banner tone-warn" role="status" data-testid="banner-suspect">
      <Icon name="alert" size={18} />
      <h2>{t('banner.suspect')}</h2>
      <p class="what">{t('banner.suspectWhat')}</p>
    </section>
  {/if}

  {#if emergencySites.length > 0}
    <section class="banner emergency" role="status" data-testid="banner-emergency-mode">
      <Icon name="shield" size={18} />
      <h2>{t('emergencyMode.title')}</h2>
      <p>
        {#each emergencySites as one (one.site)}
          <span>
            <a href={link.site(one.site)}>{siteName(one.site)}</a>
            {#if emergencySites.length <= DETAILED_SITES_MAX}
              {t('emergencyMode.since', { who: actorName(one), at: moment(one.since_ms, clock.node) })}
            {/if}
          </span>
        {/each}
      </p>
    </section>
  {/if}

  {#if overview?.unrecorded}
    <section class="banner unrecorded" role="alert" data-testid="banner-unrecorded">
      <Icon name="pen" size={18} />
      <h2>{t('banner.unrecorded')}</h2>
      <p class="what">{t('banner.unrecordedWhat')}</p>
    </section>
  {/if}

  {#if overview?.storage_stopped}
    <section class="banner tone-bad" role="alert" data-testid="banner-storage">
      <Icon name="disk" size={18} />
      <h2>{t('banner.storage')}</h2>
      <p class="what">{t('banner.storageWhat', { why: said(overview.storage_stopped) })}</p>
    </section>
  {/if}

  {#if noWayOut}
    <section class="banner tone-warn" role="status" data-testid="banner-lines">
      <Icon name="broken" size={18} />
      <h2>{t('banner.lines')}</h2>
      <p class="what">{t('banner.linesWhat')}</p>
    </section>
  {/if}

  {#if overview && !overview.quorum}
    <section class="banner tone-warn" role="status" data-testid="banner-quorum">
      <Icon name="people" size={18} />
      <h2>{t('banner.quorum')}</h2>
      <p class="what">{t('banner.quorumWhat')}</p>
    </section>
  {/if}

  {#if endsSoon && session.who}
    <section class="banner tone-info" role="status" data-testid="banner-session">
      <Icon name="clock" size={18} />
      <p>{t('banner.session', { at: hms(session.who.expires_ms) })}</p>
    </section>
  {/if}

  <button
    type="button" class="fold" aria-expanded={isOpen} onclick={() => (isOpen = !isOpen)}
    data-testid="banners-fold"
  >
    {t(isOpen ? 'banner.less' : 'banner.more')}
  </button>
</div>

<style>
  .banner {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.2rem 0.7rem;
    padding: 0.4rem 1rem;
    border-bottom: 1px solid var(--line);
    background: var(--tone-soft);
    color: var(--tone);
  }

  p {
    flex: 1 1 20rem;
    color: var(--ink);
    font-size: var(--t-s);
  }

  .local {
    gap: 0.3rem 0.9rem;
    padding: 0.75rem 1rem 0.95rem;
    border-bottom: 0;
    background:
      repeating-linear-gradient(
        -45deg, var(--local-stripe) 0 14px, var(--local) 14px 28px) bottom / 100% 6px no-repeat,
      var(--local);
    color: var(--local-ink);
  }

  .local h2 {
    font-size: var(--t-xl);
  }

  .local p {
    color: var(--local-ink);
    font-size: var(--t-m);
  }

  .plate {
    margin-right: 0.3em;
    padding: 0.05em 0.45em;
    border-radius: var(--r-s);
    background: var(--local-ink);
    color: var(--local);
    letter-spacing: 0.06em;
  }

  .lost {
    background: var(--ink);
    color: var(--panel);
  }

  .lost p {
    color: inherit;
  }

  .lost span {
    opacity: 0.85;
  }

  .emergency {
    background: var(--unknown);
    color: var(--panel);
  }

  .emergency p {
    display: flex;
    flex-basis: 12rem;
    flex-wrap: wrap;
    gap: 0.2rem 1.2rem;
    color: inherit;
  }

  .emergency a {
    color: inherit;
    font-weight: 650;
    outline-color: currentcolor;
  }

  .unrecorded {
    background: var(--bad-fill);
    color: #fff;
  }

  .unrecorded p {
    color: #fff;
  }

  .fold {
    display: none;
  }

  @media (width < 640px) {
    .banners {
      position: relative;
    }

    .banner {
      gap: 0 0.4rem;
      padding: 0.25rem 0.6rem;
    }

    .banner h2, .local h2 {
      max-width: calc(100% - 2.4rem);
      font-size: var(--t-m);
    }

    .local {
      padding-bottom: 0.6rem;
    }

    .folded .what {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }

    .banners:has(.what) .banner:last-of-type {
      padding-right: 4.4rem;
    }

    .banners:has(.what) .fold {
      position: absolute;
      right: 0.4rem;
      bottom: 2px;
      display: block;
      min-height: 1.8rem;
      padding-block: 0;
    }
  }
</style>
