<!-- One fact as a sentence; as recorded, on demand. -->
<script lang="ts">
  import Icon from '../parts/Icon.svelte';
  import When from '../parts/When.svelte';
  import type { Line } from '../state/live.svelte';
  import { named, t, word } from '../words/i18n.svelte';

  interface Props {
    line: Line;
    open: boolean;
    whole: boolean;
    ontoggle: () => void;
  }
  let { line, open, whole, ontoggle }: Props = $props();

  const LOUD: Record<string, string> = {
    ActivationStarted: 'start', ActivationStopped: 'bad', DutyNote: 'noted',
  };
  /** How a request is judged that was not carried out. */
  const UNDONE = new Set(['Refused', 'Expired', 'Outranked']);
  const look = $derived.by(() => {
    const body = line.body as { IntentJudged?: { status?: object } } | null;
    const status = Object.keys(body?.IntentJudged?.status ?? {});
    const undone = status.some((one) => UNDONE.has(one));
    return undone ? 'bad' : LOUD[line.kind] ?? '';
  });
  const text = $derived(
    named({ name_zh: line.line_zh, name_en: line.line_en }) || word('fact', line.kind),
  );
</script>

<li class={look} data-testid="fact-{line.id}" data-kind={line.kind}>
  <button type="button" data-row aria-expanded={open} onclick={ontoggle}>
    <When ms={line.at_ms} />
    <span class="site mono">{line.site}</span>
    {#if whole}<span class="kind quiet">{word('fact', line.kind).replace(/^fact\./, '')}</span>{/if}
    <span class="grow text">{text}</span>
    {#if line.late}
      <span class="late tone-warn" title={t('log.lateWhat')}>
        <Icon name="late" size={12} />{t('log.late')}
      </span>
    {/if}
  </button>
  {#if open}
    <div class="raw">
      <p class="quiet small">
        {t('log.raw')} · <span class="mono">{line.id}</span> · {line.kind}
      </p>
      <pre>{JSON.stringify(line.body, null, 1)}</pre>
    </div>
  {/if}
</li>

<style>
  li {
    border-bottom: 1px solid var(--line);
    border-left: 3px solid transparent;
  }

  .start { border-left-color: var(--accent); }
  .bad { border-left-color: var(--bad); }
  .noted { border-left-color: var(--ok); }

  button {
    align-items: baseline;
    width: 100%;
    min-height: 1.9rem;
    padding: 0.28rem 0.7rem;
    border: 0;
    border-radius: 0;
    background: none;
    font-size: var(--t-s);
    font-weight: 400;
    text-align: start;
    white-space: normal;
  }

  button:focus-visible {
    outline-offset: -3px;
  }

  button :global(time) {
    color: var(--ink-2);
  }

  .site {
    min-width: 2.2em;
    font-weight: 600;
  }

  .kind {
    width: 8.5em;
  }

  .text {
    line-height: 1.4;
    overflow-wrap: anywhere;
  }

  .late {
    display: inline-flex;
    gap: 0.2em;
    padding: 0 0.4em;
    border-radius: var(--r-s);
    background: var(--tone-soft);
    color: var(--tone);
    font-weight: 550;
    white-space: nowrap;
  }

  .raw {
    padding: 0 0.8rem 0.6rem;
  }

  pre {
    max-height: 14rem;
    margin: 0.3rem 0 0;
    padding: 0.5rem 0.7rem;
    border-radius: var(--r-m);
    background: var(--sunk);
    font: var(--t-s) / 1.45 var(--mono);
    overflow: auto;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
