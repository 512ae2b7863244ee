<!-- One entry in its form. The node checks it before it goes into the draft. -->
<script lang="ts">
  import { tick, untrack } from 'svelte';

  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { mintKey } from '../state/api';
  import { prefs } from '../state/prefs.svelte';
  import { Requester } from '../state/requester.svelte';
  import { t } from '../words/i18n.svelte';
  import { directory, isSame, may } from './directory.svelte';
  import Form from './Form.svelte';
  import { fieldsOf, nameOf, tidied, title } from './schema';
  import type { Edit, EntryProblem, Schema } from './schema';
  import { w } from './words';

  /** Its id is empty for a new entry. */
  let { schema, entry, onclose }: { schema: Schema; entry: Edit; onclose: () => void } = $props();
  const first = untrack(() => entry.after ?? entry.before ?? {});
  let fields = $state.raw(first);
  let isLeaving = $state(false);
  let problems = $state.raw<EntryProblem[]>([]);
  /** The draft that would do, once what this entry names is added too. */
  let early = $state.raw<Edit[] | null>(null);
  const request = new Requester();
  const idKey = $derived(schema['x-id'] ?? 'id');
  /** Those that no field shows. */
  const general = $derived(
    problems.filter(({ path }) => !schema.properties?.[path.split('.')[0] ?? '']),
  );

  function keep(edits: Edit[]) {
    directory.keep(edits);
    onclose();
  }

  /** Esc also closes a list of suggestions, and is easily pressed once too often. */
  function leave() {
    if (isLeaving || fields === first) onclose();
    isLeaving = true;
  }

  /** `atOnce`: applied without the draft, unless the node has something to say about it. */
  async function check(atOnce = false) {
    fields = fieldsOf(tidied(schema, fields));
    const id = String(fields[idKey] ?? '').normalize('NFKC').replace(/\s/g, '');
    const edit = { ...entry, id, after: id === '' ? fields : { ...fields, [idKey]: id } };
    // A second new entry of one id must be refused, not take the first one's place.
    const others = directory.edits.filter((one) => entry.id === '' || !isSame(one, edit));
    const review = await directory.review(request, [...others, edit]);
    if (review === null) return;
    problems = review.problems.filter((one) => isSame(one, edit));
    const changed = review.edits.find((one) => isSame(one, edit));
    const edits = changed ? directory.with([changed]) : others;
    const isPlain = review.problems.length + review.doubts.length === 0 && review.refusal === null;
    if (atOnce && isPlain) {
      if (await directory.apply(request, review, mintKey())) onclose();
      return;
    }
    if (problems.length === 0) return keep(edits);
    early = problems.every(({ code }) => code === 'unknown-reference') ? edits : null;
    await tick();
    document.querySelector('dialog[open] :is(.tone-bad, .tone-warn)')
      ?.scrollIntoView({ block: 'center' });
    document.querySelector<HTMLElement>('dialog[open] [aria-invalid="true"]')?.focus();
  }

  $effect(() => {
    void fields;
    [early, isLeaving] = [null, false];
  });
</script>

<Dialog
  title="{title(schema)} · {entry.id === '' ? w('add') : `${entry.id} ${nameOf(entry.after)}`}"
  testid="entry-dialog" wide="form" onclose={leave} onsubmit={() => may.edit() && void check()}
>
  {#each general as problem, at (at)}<Trouble text="{problem.path} {problem[prefs.lang]}" />{/each}
  <Form
    {schema} bind:fields {problems} fixed={entry.id === '' ? undefined : idKey}
    disabled={!may.edit()}
  />
  <Trouble text={request.trouble} />
  {#snippet actions()}
    <Trouble text={isLeaving ? w('unsaved') : null} />
    <button type="button" onclick={onclose}>{t('dialog.cancel')}</button>
    {#if early !== null}
      <button type="button" onclick={() => early && keep(early)} data-testid="entry-anyway">
        {w('toDraftAnyway')}
      </button>
    {/if}
    {#if may.edit() && directory.edits.length === 0}
      <button
        type="button" aria-disabled={request.busy} data-testid="entry-apply"
        onclick={() => request.busy || void check(true)}
      >
        {w('applyNow')}
      </button>
    {/if}
    {#if may.edit()}
      <button type="submit" class="primary" aria-disabled={request.busy} data-testid="entry-save">
        {w('toDraft')}
      </button>
    {/if}
  {/snippet}
</Dialog>
