<!-- What was ordered, what was reported and what the station measured, side by side. -->
<script lang="ts">
  import { clock } from '../state/clock.svelte';
  import { moment } from '../words/time';
  import { FIGURES, type GateOrder } from './contract';
  import { w } from './words';

  let { order }: { order: GateOrder } = $props();
  const rows = $derived(FIGURES.map((figure) => ({
    figure, ordered: order.figures[figure], reported: order.reported?.[figure],
    measured: order.measured.find(({ element }) => element === figure),
  })).filter((row) => (row.ordered ?? row.reported ?? row.measured) !== undefined));
</script>

{#if rows.length > 0}
  <table data-testid="order-figures">
    <thead>
      <tr>
        {#each ['figures', 'ordered', 'reported', 'measured'] as const as name (name)}
          <th scope="col">{w(name)}</th>
        {/each}
      </tr>
    </thead>
    <tbody>
      {#each rows as { figure, ordered, reported, measured } (figure)}
        <tr>
          <th scope="row">{w(`figure.${figure}`)}</th>
          <td class="num"><b>{ordered ?? '–'}</b></td>
          <td class="num">{reported ?? '–'}</td>
          <td class="num">
            {measured?.value ?? '–'}
            {#if measured}<small class="quiet">({moment(measured.at_ms, clock.node)})</small>{/if}
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}

<style>
  table {
    margin-bottom: 0.8rem;
  }

  th {
    position: static;
    white-space: normal;
  }

  td {
    font-size: var(--t-l);
  }
</style>
