<!-- A date and a time of day with its label. -->
<script lang="ts">
  interface Props {
    label: string;
    name: string;
    value: string;
    first?: boolean;
  }

  let { label, name, value = $bindable(), first = false }: Props = $props();
</script>

<!-- Without a maximum the year takes six digits, and typing does not move on after four. -->
<label class="field">
  {label}
  <input
    type="datetime-local" max="9999-12-31T23:59" bind:value data-field={name}
    data-first={first ? '' : undefined}
  />
</label>
