<!-- Gives a seat of a shift to a substitute, swaps it for one of another shift, or undoes either. -->
<script lang="ts" module>
  import type { Schedule, Seat, Shift } from './contract';

  export interface Replacing {
    act: 'substitute' | 'swap' | 'undo';
    shift: Shift;
    seat: Seat;
  }
</script>

<script lang="ts">
  import { untrack } from 'svelte';

  import FormDialog from '../forms/FormDialog.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { live } from '../state/live.svelte';
  import { shiftPath, SiteTime } from './shifts';
  import { w } from './words';

  interface Props {
    schedule: Schedule;
    replacing: Replacing;
    onchange: () => void;
    onclose: () => void;
  }

  interface Choice {
    label: string;
    by: string;
    swap_with_ms?: number;
  }

  let { onchange, onclose, ...props }: Props = $props();
  const { schedule, replacing: { act, shift, seat } } = untrack(() => ({ ...props }));
  const time = new SiteTime(schedule);
  const seatsOf = (one: Shift) => [...one.leader ? [one.leader] : [], ...one.officers];
  const isIn = (one: Shift, id: string) => seatsOf(one).some(({ person }) => person === id);
  /** The seats of the same kind in the other shifts that have not ended. */
  const others = schedule.shifts
    .filter((one) => one.ends_ms > schedule.now_ms && one.starts_ms !== shift.starts_ms)
    .flatMap((one) => seatsOf(one)
      .filter((other) => (other === one.leader) === (seat === shift.leader))
      .map((other) => ({ ...other, shift: one })));

  function substitutes(): [string, Choice[]][] {
    const seen = new Set(seatsOf(shift).map(({ person }) => person));
    const choices = (people: { person: string; name: string }[]) => people
      .filter(({ person }) => !seen.has(person) && seen.add(person))
      .map(({ person, name }) => ({ label: `${name} (${person})`, by: person }));
    const all = live.people.map(({ site, person }) => ({ site, ...person, person: person.id }));
    return [
      [w('standby'), choices(shift.substitutes)],
      [w('ownPeople'), choices([...others, ...all.filter(({ site }) => site === schedule.site)])],
      [w('otherPeople'), choices(all)],
    ];
  }

  function swaps(): Choice[] {
    return others
      .filter((other) => !isIn(shift, other.person) && !isIn(other.shift, seat.person))
      .map((other) => ({
        label: `${other.name} · ${time.shift(other.shift)}`,
        by: other.person,
        swap_with_ms: other.shift.starts_ms,
      }));
  }

  /** A swap is undone by swapping back, so that neither person is left with both shifts. */
  function undoings(): Choice[] {
    const swapped = others
      .filter((other) => other.planned === seat.person && other.person === seat.planned)
      .map((other) => ({
        label: w('undoBoth', { shift: time.shift(other.shift) }),
        by: seat.planned,
        swap_with_ms: other.shift.starts_ms,
      }));
    return [...swapped, { label: w('undoOne'), by: seat.planned }];
  }

  const groups: [string, Choice[]][] = act === 'substitute' ? untrack(substitutes)
    : [['', act === 'swap' ? swaps() : undoings()]];
  const all = groups.flatMap(([, choices]) => choices);
  const valueOf = (choice: Choice) => `${choice.by}/${choice.swap_with_ms ?? ''}`;
  const request = new Writer();
  let value = $state(act === 'undo' && all[0] ? valueOf(all[0]) : '');
  let problem = $state<string | null>(null);

  async function save() {
    const choice = all.find((one) => valueOf(one) === value);
    problem = choice ? null : w('chooseFirst');
    if (!choice) return;
    const body = { planned: seat.planned, by: choice.by, swap_with_ms: choice.swap_with_ms };
    const path = `${shiftPath(schedule.site, shift.starts_ms)}/replacements`;
    if (await request.write(path, body) === null) return;
    onchange();
    onclose();
  }
</script>

{#snippet options(choices: Choice[])}
  {#each choices as choice}<option value={valueOf(choice)}>{choice.label}</option>{/each}
{/snippet}

<FormDialog title={w(act)} action={w('confirm')} {request} {problem} onsubmit={save} {onclose}>
  <p><b>{time.shift(shift)}</b></p>
  {#if all.length === 0}
    <p class="note">{w('noChoice')}</p>
  {:else}
    <label class="field">
      {w(`ask.${act}`, { name: seat.name, planned: seat.planned_name })}
      <select bind:value data-first data-field="by">
        {#if act !== 'undo'}<option value="">{w('choose')}</option>{/if}
        {#each groups as [label, choices]}
          {#if label === ''}{@render options(choices)}
          {:else if choices.length > 0}<optgroup {label}>{@render options(choices)}</optgroup>{/if}
        {/each}
      </select>
    </label>
  {/if}
</FormDialog>
