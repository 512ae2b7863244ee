<!-- The search field of a panel. The down arrow and Enter lead to the first row that it found. -->
<script lang="ts">
  import Icon from './Icon.svelte';

  interface Props {
    id: string;
    label: string;
    hint: string;
    text: string;
    /** The key that leads here. */
    key: string;
    /** A selector for where Enter leads, if not to the row itself. */
    enter?: string;
  }
  let { id, label, hint, text = $bindable(), key, enter = '[data-row]' }: Props = $props();

  function pressed(event: KeyboardEvent & { currentTarget: HTMLElement }) {
    if (event.isComposing || (event.key !== 'ArrowDown' && event.key !== 'Enter')) return;
    const first = event.currentTarget.closest('.panel')
      ?.querySelector<HTMLElement>(event.key === 'Enter' ? enter : '[data-row]');
    if (!first) return;
    event.preventDefault();
    first.focus();
  }
</script>

<label class="filter grow">
  <span class="sr">{label}</span>
  <Icon name="search" size={14} />
  <input
    {id} type="search" bind:value={text} placeholder={hint} autocomplete="off" onkeydown={pressed}
    data-testid={id}
  />
  <kbd aria-hidden="true">{key}</kbd>
</label>

<style>
  .filter {
    display: flex;
    align-items: center;
    gap: 0.35rem;
    padding-inline: 0.5rem 0.4rem;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    background: var(--raised);
    color: var(--ink-3);
  }

  .filter:focus-within {
    outline: 3px solid var(--focus);
  }

  .filter input {
    flex: 1;
    width: 0;
    min-width: 0;
    padding-inline: 0;
    border: 0;
    outline: 0;
    background: none;
  }
</style>
