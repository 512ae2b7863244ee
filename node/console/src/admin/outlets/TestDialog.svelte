<!-- Runs one test of a line or an outlet, and says how it ended. -->
<script lang="ts" generics="Answer">
  import { onMount } from 'svelte';

  import Dialog from '../../parts/Dialog.svelte';
  import Trouble from '../../parts/Trouble.svelte';
  import { Requester } from '../../state/requester.svelte';
  import { t } from '../../words/i18n.svelte';
  import { LONG_TIMEOUT_MS } from '../directory.svelte';
  import { w } from './words';

  interface Props {
    name: string;
    path: string;
    /** A test that sends nothing to people begins at once. */
    does: 'sends' | 'connects' | 'asks';
    /** The label of the addressee, if the test needs one. */
    toLabel?: string | undefined;
    failure: (answer: Answer) => string | null;
    onclose: () => void;
  }

  let { name, path, does, toLabel, failure, onclose }: Props = $props();
  let to = $state('');
  let answer = $state.raw<Answer | null>(null);
  const request = new Requester();

  async function run() {
    if (request.busy) return;
    answer = null;
    const options = { method: 'POST', body: { to }, timeoutMs: LONG_TIMEOUT_MS } as const;
    answer = await request.send<Answer>(path, options);
  }

  onMount(() => {
    if (does !== 'sends') void run();
  });
</script>

<Dialog title="{w('test')} · {name}" testid="test-dialog" {onclose} onsubmit={() => void run()}>
  <p class="quiet">{w(does)}</p>
  {#if toLabel}
    <label>{toLabel} <input type="text" bind:value={to} data-field="to" data-first /></label>
  {/if}
  {#if answer !== null && failure(answer) === null}
    <p class="note tone-plain" role="status" data-testid="test-passed">
      {w(does === 'sends' ? 'taken' : 'answered')}
    </p>
  {/if}
  <Trouble text={answer === null ? request.trouble : failure(answer)} />
  {#snippet actions()}
    <button type="button" onclick={onclose}>{t('dialog.close')}</button>
    <button type="submit" class="primary" aria-disabled={request.busy} data-testid="test-go">
      {w(request.busy ? 'testing' : answer === null ? 'test' : 'testAgain')}
    </button>
  {/snippet}
</Dialog>

<style>
  label {
    display: grid;
    gap: 0.2rem;
  }
</style>
