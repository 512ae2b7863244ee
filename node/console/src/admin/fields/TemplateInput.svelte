<!-- The text of a message template, with a key for each placeholder. -->
<script lang="ts">
  import type { ControlProps } from './form';
  import { PLACEHOLDERS, withPlaceholders, withWords } from './placeholders';
  import { w } from './words';

  let { common, text, onchange, example }: ControlProps & { example: string } = $props();
  let input: HTMLInputElement;
  const change = () => onchange(withPlaceholders(input.value));

  function insert(placeholder: string) {
    const { selectionStart, selectionEnd } = input;
    input.setRangeText(withWords(placeholder), selectionStart ?? 0, selectionEnd ?? 0, 'end');
    input.focus();
    change();
  }
</script>

<input
  {...common} bind:this={input} type="text" autocomplete="off" value={withWords(text)}
  placeholder={withWords(example)} oninput={change}
/>
<div role="group" aria-label={w('insert')}>
  <span class="quiet">{w('insert')}</span>
  {#each PLACEHOLDERS as one (one)}
    <button
      type="button" data-insert={one} disabled={one === '{text}' && text.includes(one)}
      onclick={() => insert(one)}
    >
      {w(one)}
    </button>
  {/each}
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.4rem;
  }
</style>
