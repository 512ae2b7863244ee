<!-- A site's link, nodes and outside lines. Its parent keys it by the site. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import type { Overview, SiteSeen } from '../contract';
  import HealthMark from '../parts/HealthMark.svelte';
  import Icon from '../parts/Icon.svelte';
  import DataSafety from '../recovery/DataSafety.svelte';
  import { clock } from '../state/clock.svelte';
  import { live } from '../state/live.svelte';
  import { Polled } from '../state/polled.svelte';
  import { session } from '../state/session.svelte';
  import { ago, named, t, word } from '../words/i18n.svelte';
  import SiteEdges from './SiteEdges.svelte';

  const POLL_INTERVAL_MS = 10_000;

  let { site }: { site: SiteSeen } = $props();

  /** In the event stream, the sites take turns with their measurements. */
  const measured = new Polled<Overview>(() => `/api/v1/overview?site=${encodeURIComponent(site.id)}`);
  const { nodes } = $derived(measured.value?.sites.find(({ id }) => id === site.id) ?? site);
  const lines = $derived(site.here ? (live.overview?.lines ?? []) : []);
  const since = $derived(measured.value ? measured.ageMs : Math.max(0, clock.now - live.overviewAt));

  onMount(() => measured.poll(() => POLL_INTERVAL_MS));
</script>

<dl>
  <div>
    <dt>{t('zones.status')}</dt>
    <dd class="with-mark"><HealthMark health={site.health} />{word('health', site.health)}</dd>
  </div>
  <div>
    <dt>{t('site.data')}</dt>
    <dd class="num">{site.here ? t('link.local') : ago(live.siteAge(site))}</dd>
  </div>
  <div>
    <dt>{t('site.link')}</dt>
    <dd>
      {site.link ? word('link', site.link.kind) : '—'}
      {#if site.link && site.link.rtt_ms !== null}
        <span class="num">{site.link.rtt_ms} ms</span>
      {/if}
    </dd>
  </div>
  <div><dt>{t('site.class')}</dt><dd>{word('class', site.class)}</dd></div>
  <div><dt>{t('site.prefix')}</dt><dd class="num">{site.prefix}</dd></div>
</dl>

{#if site.here}<DataSafety />{/if}

<h3 class="group-head">{t('site.nodes')}</h3>
{#if site.nodes.length === 0}
  <p class="quiet pad">{t('site.noNodes')}</p>
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex : it scrolls, so keys must reach it -->
  <div class="scroll" tabindex="0" role="group" aria-label={t('site.nodes')}>
    <table>
      <thead>
        <tr>
          <th scope="col">{t('top.node')}</th>
          <th scope="col">{t('site.role')}</th>
          <th scope="col">{t('zones.status')}</th>
          <th scope="col">{t('site.rtt')}</th>
          <th scope="col">{t('site.loss')}</th>
          <th scope="col">{t('site.rate')}</th>
          <th scope="col">{t('site.heard')}</th>
        </tr>
      </thead>
      <tbody>
        {#each nodes as node (node.id)}
          <tr data-testid="node-{node.name}">
            <td><b>{node.name}</b></td>
            <td>
              {word('site', node.role).replace(/^site\./, '')}{node.leader
                ? ` · ${t('site.leader')}` : ''}{node.satellite
                ? ` · ${t('site.satellite')}` : ''}
            </td>
            <td>
              <span class="with-mark">
                <Icon name={node.connected ? 'check' : 'broken'} size={14} />
                {node.connected ? t('site.connected') : t('site.notConnected')}
              </span>
            </td>
            <td class="num">{node.rtt_ms === null ? '—' : `${node.rtt_ms} ms`}</td>
            <td class="num">
              {node.loss_ppm === null ? '—' : `${(node.loss_ppm / 10_000).toFixed(1)} %`}
            </td>
            <td class="num">
              {node.rate_bps === null ? '—' : `${Math.round(node.rate_bps / 1000)} kbit/s`}
            </td>
            <td class="num">
              {site.here && node.heard_ms_ago === null
                ? t('link.local')
                : node.heard_ms_ago === null
                  ? t('age.never')
                  : ago(node.heard_ms_ago + (node.connected ? 0 : since))}
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
{/if}

{#if lines.length > 0}
  <h3 class="group-head">{t('site.lines')}</h3>
  <ul class="lines" data-testid="outside-lines">
    {#each lines as line (line.number)}
      <li>
        <b>{line.name || line.number}</b>
        <span class="quiet num">{line.number}</span>
        <span class="with-mark">
          {#if line.state !== 'unknown'}
            <Icon name={line.state === 'up' ? 'check' : 'broken'} size={14} />
          {/if}
          {t(`line.${line.state}`)}
        </span>
        {#if line.said}<span class="quiet">{named({ name_zh: line.said.zh, name_en: line.said.en })}</span>{/if}
      </li>
    {/each}
  </ul>
{/if}

{#if site.here && session.holdsEverywhere('commander', 'admin', 'system_admin', 'security_admin')}
  <SiteEdges />
{/if}

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(7.5rem, 1fr));
    gap: 0.6rem 1rem;
    padding: 0.8rem var(--pad);
  }

  dt {
    color: var(--ink-3);
  }

  dd {
    font-weight: 650;
  }

  .with-mark {
    display: inline-flex;
    align-items: center;
    gap: 0.4em;
  }

  .pad {
    padding: 0.4rem var(--pad) 0.8rem;
  }

  .scroll {
    overflow-x: auto;
    padding: 0 0.3rem 0.5rem;
  }

  .lines {
    padding: 0 var(--pad) 0.8rem;
  }

  .lines li {
    display: flex;
    flex-wrap: wrap;
    gap: 0.7rem;
    padding: 0.2rem 0;
  }
</style>
