<!-- The control for one text, number, word or flag. What is no number is sent as it was typed, and
     the node says so. -->
<script lang="ts">
  import { directory } from './directory.svelte';
  import { nameOf, wordOf, type Schema, type Value } from './schema';
  import { w } from './words';

  interface Props {
    id: string;
    schema: Schema;
    path: string;
    value: Value;
    readonly: boolean;
    /** The element that says what is wrong with it. */
    problem: string | undefined;
    onchange: (value: Value) => void;
  }

  let { id, schema, path, value, readonly, problem, onchange }: Props = $props();
  const common = $derived({
    id, 'data-field': path, 'aria-invalid': problem !== undefined, 'aria-describedby': problem,
  });
  const sections = $derived(schema['x-ref']?.join('-'));
  const options = $derived(sections === 'site'
    ? directory.entries('site').map((one) => [one.id, `${one.id} ${nameOf(one.after)}`])
    : schema.enum?.map((word) => [word, wordOf(schema, word)]));
  const usual = $derived(wordOf(schema, String(schema.default ?? '')));
  const name = $derived(schema['x-ref'] && directory.named(schema['x-ref'], String(value ?? '')));

  function typed(text: string) {
    onchange(schema.type === 'integer' && /^(0|[1-9]\d{0,8})$/.test(text) ? Number(text) : text);
  }
</script>

{#if schema.type === 'boolean'}
  <input
    {...common} type="checkbox" checked={value === true}
    onchange={({ currentTarget }) => onchange(currentTarget.checked || undefined)}
  />
{:else if options}
  <select
    {...common} value={value ?? ''} disabled={readonly}
    onchange={({ currentTarget }) => onchange(currentTarget.value)}
  >
    <option value="">{usual ? `${w('usual')}: ${usual}` : ''}</option>
    {#each options as [word, words] (word)}<option value={word}>{words}</option>{/each}
  </select>
{:else}
  <input
    {...common} type="text" value={value ?? ''} {readonly} autocomplete="off" spellcheck="false"
    inputmode={schema.type === 'integer' ? 'numeric' : undefined}
    list={sections && `ids-${sections}`} placeholder={usual || schema.examples?.[0]}
    oninput={({ currentTarget }) => typed(currentTarget.value)}
  />
  {#if name}<span class="quiet small">{name}</span>{/if}
{/if}

<style>
  input[type='text'], select {
    width: 100%;
  }

  input[type='text']:read-only {
    background: var(--sunk);
  }

  input[aria-invalid='true'], select[aria-invalid='true'] {
    border-color: var(--bad);
  }
</style>
