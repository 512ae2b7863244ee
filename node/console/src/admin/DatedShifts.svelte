<!-- The shifts that a duty table has brought, folded by month. They are changed by importing the
     table again, and removed here. -->
<script lang="ts">
  import { listed } from '../forms/words';
  import Icon from '../parts/Icon.svelte';
  import { named } from './names.svelte';
  import { fieldsOf, type Value } from './schema';
  import { w } from './table-words';

  let { shifts, onchange }: { shifts: Value[]; onchange: (shifts: Value[]) => void } = $props();
  const SEATS = ['leader', 'officers', 'substitutes'] as const;
  const dayOf = (shift: Value) => String(fieldsOf(shift).day ?? '');
  const nthOf = (shift: Value) => Number(fieldsOf(shift).shift ?? 1);
  const monthOf = (shift: Value) => dayOf(shift).match(/\d+/g)?.slice(0, 2).join('-') ?? '';
  const months = $derived([...new Set(shifts.map(monthOf))]);
  const hasSeveral = $derived(shifts.some((one) => nthOf(one) > 1));
  const remove = (gone: Value[]) => onchange(shifts.filter((one) => !gone.includes(one)));

  function names(seat: Value): string {
    const ids = (Array.isArray(seat) ? seat : [seat]).filter(Boolean).map(String);
    return listed(ids.map((id) => named(['person'], id) ?? w('vacant')));
  }
</script>

{#each months as month (month)}
  {@const own = shifts.filter((one) => monthOf(one) === month)}
  <details data-month={month}>
    <summary>{w('month', { month, n: own.length })}</summary>
    <table>
      <thead>
        <tr>
          <th scope="col">{w('starts')}</th>
          {#each SEATS as seat (seat)}<th scope="col">{w(seat)}</th>{/each}
          <td class="end">
            <button type="button" onclick={() => remove(own)}>{w('removeMonth')}</button>
          </td>
        </tr>
      </thead>
      <tbody>
        {#each own as shift, at (at)}
          {@const day = `${dayOf(shift)} ${hasSeveral ? w('nth', { n: nthOf(shift) }) : ''}`}
          <tr>
            <td>{day}</td>
            {#each SEATS as seat (seat)}<td>{names(fieldsOf(shift)[seat])}</td>{/each}
            <td class="end">
              <button
                type="button" class="bare" aria-label={w('removeShift', { day })}
                onclick={() => remove([shift])}
              >
                <Icon name="cross" size={14} />
              </button>
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  </details>
{:else}
  <p class="quiet">{w('noShifts')}</p>
{/each}

<style>
  details {
    overflow-x: auto;
  }

  table {
    width: 100%;
  }

  td {
    vertical-align: middle;
  }

  .end {
    text-align: end;
  }
</style>
