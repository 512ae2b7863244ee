<!-- Writes an entry into the duty log of this site's current shift. While somebody writes, the
     field widens over its neighbours. What is typed is kept until the node has taken it. -->
<script lang="ts">
  import { HOWS, TEXT_MAX } from '../duty/contract';
  import { Draft } from '../forms/draft.svelte';
  import { NO_WRITE, Writer } from '../forms/writer.svelte';
  import { typing } from '../parts/arrows';
  import Icon from '../parts/Icon.svelte';
  import { announcer } from '../state/announce.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { session } from '../state/session.svelte';
  import { t } from '../words/i18n.svelte';
  import Card from './Card.svelte';
  import { dock } from './dock.svelte';

  const SAVED_SHOWN_MS = 4_000;

  const { fields } = new Draft('dock/entry', { content: '', how: 'telephone', ...NO_WRITE });
  const request = new Writer(fields);
  let isSaved = $state(false);
  let field = $state<HTMLInputElement>();

  $effect(() => {
    if (!isSaved) return;
    const timer = setTimeout(() => (isSaved = false), SAVED_SHOWN_MS);
    return () => clearTimeout(timer);
  });

  async function save(event: SubmitEvent) {
    event.preventDefault();
    const [content, site] = [fields.content.trim(), session.who?.site];
    if (content === '' || site === undefined) return;
    field?.focus();
    isSaved = false;
    const path = `/api/v1/sites/${encodeURIComponent(site)}/shifts/now/entries`;
    if (await request.write(path, { content, how: fields.how }) === null) return;
    [fields.content, isSaved] = ['', true];
    announcer.say(t('log.noted'));
  }

  function pressed(event: KeyboardEvent) {
    if (!/^l$/i.test(event.key) || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.defaultPrevented || prefs.keys === 'off' || typing(event.target)) return;
    if (document.querySelector('dialog[open]')) return;
    event.preventDefault();
    void dock.focus('note-text');
  }
</script>

<svelte:window onkeydown={pressed} />

<div>
  <!-- Safari gives a clicked button no focus; the form takes it, and so stays wide. -->
  <form onsubmit={save} class:written={fields.content !== ''} tabindex="-1">
    <label title={t('log.note')}>
      <Icon name="pen" />
      <input
        id="note-text" type="text" bind:this={field} bind:value={fields.content}
        maxlength={TEXT_MAX} readonly={request.busy} autocomplete="off" aria-keyshortcuts="L"
        placeholder={t('log.note')} aria-label={t('log.note')} data-testid="note-text"
      />
      {#if prefs.keys === 'on' && fields.content === ''}<kbd>L</kbd>{/if}
    </label>
    <select bind:value={fields.how} aria-label={t('log.how')} title={t('log.how')}>
      {#each HOWS as how (how)}<option value={how}>{t(`log.how.${how}`)}</option>{/each}
    </select>
    <button type="submit" class="primary" aria-disabled={request.busy} data-testid="note-go">
      {t('log.noteGo')}
    </button>
  </form>
</div>
{#if isSaved}
  <Card passing><Icon name="check" /><p data-testid="note-saved">{t('log.noted')}</p></Card>
{:else if request.trouble !== null && fields.content !== ''}
  <Card fault closable><p role="alert"><b>{t('log.note')}</b> {request.trouble}</p></Card>
{/if}

<style>
  div {
    position: relative;
    flex: 1;
    min-width: var(--log-min, 4.4rem);
    height: var(--key);
  }

  form {
    position: absolute;
    right: 0;
    display: flex;
    gap: 0.4rem;
    width: 100%;
    background: var(--raised);
  }

  .written:focus-within {
    width: max(100%, min(34rem, 100vw - 0.8rem));
    box-shadow: -0.57rem 0 var(--raised);
  }

  form:not(.written:focus-within) > :not(label) {
    display: none;
  }

  label {
    position: relative;
    display: flex;
    flex: 1;
    align-items: center;
    color: var(--ink-3);
  }

  label > :global(svg) {
    position: absolute;
    left: 0.7rem;
  }

  input[type] {
    width: 100%;
    padding-inline: 2.25rem 2rem;
    text-overflow: ellipsis;
  }

  .written input {
    padding-right: 0.5rem;
  }

  kbd {
    position: absolute;
    right: 0.6rem;
  }
</style>
