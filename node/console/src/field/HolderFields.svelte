<!-- Whom a link is for: a name, or a person of the directory. -->
<script lang="ts">
  import TextField from '../forms/TextField.svelte';
  import { live } from '../state/live.svelte';
  import { w } from './words';

  interface Props {
    label: string;
    hint: string;
    name: string;
    person: string;
  }

  let { label, hint, name = $bindable(), person = $bindable() }: Props = $props();
  const people = $derived(
    [...new Map(live.people.map((one) => [one.person.id, one.person])).values()]
      .sort((a, b) => a.name.localeCompare(b.name, 'zh')),
  );
</script>

<TextField {label} name="name" max={40} {hint} first bind:value={name} />
<label class="field">
  {w('person')}
  <select bind:value={person} data-field="person">
    <option value="">{w('nobody')}</option>
    {#each people as one (one.id)}<option value={one.id}>{one.name} {one.unit}</option>{/each}
  </select>
</label>
