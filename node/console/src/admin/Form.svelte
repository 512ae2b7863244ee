<!-- The fields of one entry, as its schema has them, each with what the node found wrong in it. -->
<script lang="ts">
  import { directory } from './directory.svelte';
  import Field from './Field.svelte';
  import { fieldsOf, keysOf, nameOf, references } from './schema';
  import type { EntryProblem, Fields, Schema } from './schema';

  interface Props {
    schema: Schema;
    fields: Fields;
    problems: EntryProblem[];
    /** The key that cannot be changed. */
    fixed: string | undefined;
    disabled: boolean;
  }

  let { schema, fields = $bindable(), problems, fixed, disabled }: Props = $props();
</script>

<fieldset {disabled}>
  {#each keysOf(schema, fieldsOf(fields)) as [key, of] (key)}
    <Field
      schema={of} path={key} {problems} value={fields[key]} readonly={key === fixed}
      required={schema.required?.includes(key) ?? false}
      onchange={(value) => (fields = { ...fields, [key]: value })}
    />
  {/each}
</fieldset>
{#each references(schema) as sections (sections)}
  <datalist id="ids-{sections}">
    {#each sections.split('-').flatMap((one) => directory.entries(one)) as { id, after }, at (at)}
      <option value={id}>{nameOf(after)}</option>
    {/each}
  </datalist>
{/each}

<style>
  fieldset {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(15rem, 1fr));
    gap: 0.7rem 1rem;
    align-items: start;
  }
</style>
