<!-- Stations with their level, value, trend, margins, last hours and age. Only a station that is
     heard, believed and within its limits is called normal. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { age, amount, marginText, minute, period, trend } from '../alarms/words';
  import { arrows } from '../parts/arrows';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { getPast } from '../state/past';
  import { link } from '../state/route.svelte';
  import type { StationRow } from '../state/station-status';
  import { named } from '../words/i18n.svelte';
  import Sparkline from './Sparkline.svelte';
  import { w } from './table-words';

  interface Props {
    rows: StationRow[];
    testid?: string;
    /** A last column, which is shown where there is room. */
    more?: { title: string; cell: Snippet<[StationRow]> };
  }
  let { rows, testid = 'stations', more }: Props = $props();
  const past = getPast();

  /** A figure and its unit stay on one line. */
  const margin: typeof marginText = (...all) => marginText(...all).replace(/(\d) /, '$1\u00a0');
</script>

<div class="stations" use:arrows>
  <table data-testid={testid}>
    <thead>
      <tr>
        <th scope="col">{w('name')}</th>
        <th scope="col" class="value">{w(past ? 'then' : 'value')}</th>
        <th scope="col">{w('margin')}</th>
        <th scope="col" class="course">{w('course')}</th>
        <th scope="col" class="age">{w('updated')}</th>
        {#if more}<th scope="col" class="more">{more.title}</th>{/if}
      </tr>
    </thead>
    <tbody>
      {#each rows as row (row.station.id)}
        {@const { station, status, level, doubt } = row}
        <tr
          class="level-{level}" class:alarmed={level} data-testid="station-{station.id}"
          data-alarm={level} data-doubt={doubt}
        >
          <th scope="row">
            <a href={past ? undefined : link.station(station.id)} data-row>
              {named({ name_zh: station.name, name_en: station.name_en })}
            </a>
            {#if level}<LevelBadge {level} />
            {:else if doubt}<span class:fault={doubt !== 'not-held'}>{w('unknown')}</span>
            {:else if status?.passed}<b>{w('passed')}</b>
            {:else if station.limits.length > 0}{w('normal')}{/if}
          </th>
          <td class="value num">
            {#if status}
              <p class="figure" class:believed={!doubt}>{amount(status.value, status.unit)}</p>
              {#if status.period}{period(status.period)}
              {:else if doubt !== 'stale'}{trend(status)}{/if}
            {:else}–{/if}
          </td>
          <td class="num">
            {#if status?.passed}
              <p class="passed">{margin(status.passed, status.unit, true)}</p>
            {/if}
            {#if status?.next}<p>{margin(status.next, status.unit, false)}</p>{/if}
            {#if status && station.limits.length === 0}{w(past ? 'noLimitThen' : 'noLimit')}{/if}
          </td>
          <td class="course"><Sparkline {row} /></td>
          <td class="age" class:fault={doubt && doubt !== 'not-held'}>
            {#if doubt}<p>{w(`doubt.${doubt}`)}</p>{/if}
            {#if status}
              <p title={minute(status.reading.at_ms)}>{age(status.reading.at_ms, past?.atMs)}</p>
            {/if}
          </td>
          {#if more}<td class="more">{@render more.cell(row)}</td>{/if}
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .stations {
    container: stations / inline-size;
  }

  table {
    --cell-gap: 0.4rem;

    width: 100%;
    border-collapse: collapse;
    color: var(--ink-2);
  }

  .stations :is(th, td) {
    padding: 0.25rem var(--cell-gap);
    border-bottom: 1px solid var(--line);
    font-weight: 400;
    line-height: 1.4;
    text-align: left;
    vertical-align: middle;
  }

  .stations tr > :first-child {
    padding-left: var(--pad);
  }

  thead {
    color: var(--ink-3);
    white-space: nowrap;
  }

  tbody th {
    color: inherit;
    white-space: normal;
  }

  tbody tr {
    height: 3.6rem;
  }

  tbody tr:hover {
    background: var(--raised);
  }

  a {
    display: block;
    min-width: 4em;
    color: var(--ink);
    text-decoration: none;
    overflow-wrap: anywhere;
  }

  a[href]:hover {
    text-decoration: underline;
  }

  .stations :is(.value, .age) {
    text-align: right;
    white-space: nowrap;
  }

  .stations .age {
    padding-right: var(--pad);
  }

  .figure {
    font-size: var(--t-l);
  }

  .alarmed :is(a, .believed) {
    color: var(--ink);
    font-weight: 650;
  }

  .passed {
    color: var(--level-ink, var(--ink));
    font-weight: 650;
  }

  .course {
    width: 13%;
  }

  .more {
    display: none;
    width: 36%;
  }

  @container stations (width >= 60rem) {
    table {
      --cell-gap: 1rem;
    }

    .more {
      display: table-cell;
    }
  }

  /* The English names of limits are long, so a narrow table has room for one. */
  @container stations (width < 42rem) {
    .passed + p:lang(en) {
      display: none;
    }
  }

  @container stations (width < 33rem) {
    .course {
      display: none;
    }

    .stations .age:lang(en) {
      white-space: normal;
    }
  }
</style>
