<!-- A modal question. Focus goes in, stays in, and returns where it came from; Esc and
     "cancel" mean no. The browser's own dialog makes what lies behind it inert. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Level } from '../contract';
  import { t } from '../words/i18n.svelte';
  import Icon from './Icon.svelte';
  import LevelBadge from './LevelBadge.svelte';
  import Ringing from './Ringing.svelte';

  interface Props {
    title: string;
    testid: string;
    onclose: () => void;
    look?: 'plain' | 'real' | 'drill';
    /** The head of a real launch wears the plan's level. */
    level?: Level | undefined;
    /** `whole`: as much of the screen as there is. */
    wide?: boolean | 'form' | 'whole';
    children: Snippet;
    actions?: Snippet;
    onsubmit?: () => void;
  }
  let {
    title, testid, onclose, look = 'plain', level, wide = false, children, actions, onsubmit,
  }: Props = $props();

  const id = $props.id();
  let dialog: HTMLDialogElement;

  $effect(() => {
    const before = document.activeElement;
    dialog.showModal();
    const first = dialog.querySelector<HTMLElement>('[data-first]');
    // A long dialog is read from its top.
    first?.focus({ preventScroll: true });
    return () => {
      if (dialog.open) dialog.close();
      if (before instanceof HTMLElement && before.isConnected) before.focus();
    };
  });

  /** The browser lets Tab leave for its own bars; a duty officer should not get lost. */
  function trap(event: KeyboardEvent) {
    // The key that opened it is still held: that is no answer.
    if (event.key === 'Enter' && event.repeat) event.preventDefault();
    if (event.key !== 'Tab') return;
    const able = 'button:not(:disabled), input:not(:disabled), select, a[href], summary';
    const all = [...dialog.querySelectorAll<HTMLElement>(able)].filter((one) => (
      !(one instanceof HTMLInputElement && one.type === 'radio' && !one.checked)
    ));
    const [first, last] = [all[0], all[all.length - 1]];
    if (event.shiftKey && document.activeElement === first) {
      event.preventDefault();
      last?.focus();
    } else if (!event.shiftKey && document.activeElement === last) {
      event.preventDefault();
      first?.focus();
    }
  }

  function submit(event: SubmitEvent) {
    event.preventDefault();
    onsubmit?.();
  }
</script>

<dialog
  bind:this={dialog}
  class={look}
  class:wide={wide === true}
  class:form={wide === 'form'}
  class:whole={wide === 'whole'}
  aria-labelledby="{id}-title"
  data-testid={testid}
  onkeydown={trap}
  oncancel={(event) => {
    event.preventDefault();
    onclose();
  }}
>
  <form onsubmit={submit} novalidate>
    <header class={level && `level-${level}`}>
      {#if level && look === 'real'}<LevelBadge {level} solid bare />{/if}
      <h2 class="grow" id="{id}-title">{title}</h2>
      <button type="button" class="bare" onclick={onclose} aria-label={t('dialog.close')}>
        <Icon name="cross" />
      </button>
    </header>
    <Ringing />
    <div class="body">{@render children()}</div>
    {#if actions}<footer>{@render actions()}</footer>{/if}
  </form>
</dialog>

<style>
  dialog {
    width: min(30rem, calc(100vw - 1.5rem));
    max-height: calc(100dvh - 2rem);
    padding: 0;
    border: 1px solid var(--line-2);
    border-radius: var(--r-l);
    background: var(--panel);
    color: var(--ink);
    box-shadow: var(--shadow);
    overflow: hidden;
  }

  dialog[open] {
    display: flex;
  }

  .wide {
    width: min(40rem, calc(100vw - 1.5rem));
  }

  .form {
    width: min(68rem, calc(100vw - 1.5rem));
  }

  .whole {
    width: min(calc(100vw - 1.5rem), calc((100dvh - 15rem) * 16 / 9 + var(--beside, 0rem)));
    max-width: none;
  }

  /* What stands beside the picture widens the dialog, and does not narrow the picture. */
  .whole:has(:global(aside)) {
    --beside: 15.8rem;
  }

  dialog::backdrop {
    background: var(--veil);
  }

  form {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-width: 0;
  }

  header {
    display: flex;
    flex: none;
    align-items: center;
    padding: 0.5rem 0.6rem 0.5rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  h2 {
    font-size: var(--t-l);
    overflow-wrap: anywhere;
  }

  .real header {
    background: var(--ink);
    color: var(--panel);
  }

  .real header[class*='level-'] {
    background: var(--level);
    color: var(--level-on);
  }

  .real header button {
    outline-color: currentcolor;
    background: none;
    color: inherit;
  }

  .drill header {
    background: var(--hatch);
  }

  .body {
    display: grid;
    gap: 0.8rem;
    padding: 1rem 1.1rem;
    overflow: auto;
  }

  footer {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: 0.5rem;
    padding: 0.8rem 1.1rem;
    border-top: 1px solid var(--line);
    background: var(--raised);
  }
</style>
