<!-- Lessons or follow-up actions, each with what this person may do about it. -->
<script lang="ts">
  import { link } from '../state/route.svelte';
  import { dateAndTime } from '../words/time';
  import type { Item, ItemState } from './contract';
  import ItemDialog from './ItemDialog.svelte';
  import MarkDialog from './MarkDialog.svelte';
  import { w } from './words';

  type Step = 'change' | 'handOn' | ItemState;

  interface Props {
    items: Item[];
    /** The item to which a task has led. */
    chosen?: string | null;
    namesIncident?: boolean;
    onwritten: () => Promise<void>;
  }

  let { items, chosen = null, namesIncident = false, onwritten }: Props = $props();
  let asked = $state.raw<{ item: Item; step: Step } | null>(null);
  const onclose = () => (asked = null);
  const isEdit = (step: Step) => step === 'change' || step === 'handOn';
  const reveal = (row: Element) => row.scrollIntoView({ block: 'nearest' });
  const signed = ({ name, at_ms }: Item['added']) => (
    { name: name ?? w('former'), at: dateAndTime(at_ms).slice(0, -3) }
  );

  function stepsOf({ state, may_write, may_finish }: Item): Step[] {
    const asWriter: Step[] = state === 'open' ? ['change', 'withdrawn'] : ['open'];
    return [...may_write ? asWriter : [], ...may_finish ? ['handOn', 'done'] as const : []];
  }

  /** A dialog keeps the revision that its person has read. After a refusal it gets the newest. */
  async function reread() {
    await onwritten();
    const item = items.find(({ id }) => id === asked?.item.id);
    if (asked && item) asked = { ...asked, item };
  }
</script>

<ul>
  {#each items as item (item.incident + item.id)}
    {@const { action, marked } = item}
    {@const isChosen = item.id === chosen}
    <li
      class="row" aria-current={isChosen} data-testid="review-item" data-state={item.state}
      {@attach isChosen && reveal}
    >
      <div class="stack grow">
        <p class="text" id="item-{item.id}">{item.text}</p>
        <p class="row">
          {#if action?.is_overdue}<span class="tag tone-strong">{w('overdue')}</span>
          {:else if action || item.state !== 'open'}
            <span class="tag">{w(`is.${item.state}`)}</span>
          {/if}
          {#if action}
            <b>{action.name}</b>
            {#if action.has_left && item.state === 'open'}
              <span class="tag tone-strong">{w('hasLeft')}</span>
            {/if}
            <span class="num">{w('dueBy', { due: action.due })}</span>
          {/if}
          {#if namesIncident && item.has_timeline}
            <a href={link.incident(item.incident)}>{item.incident_title}</a>
          {:else if namesIncident}<span>{item.incident_title}</span>{/if}
          <span class="quiet">{w('added', signed(item.added))}</span>
        </p>
        {#if marked}
          <p>
            <span class="quiet">{w(`marked.${item.state}`, signed(marked))}</span>
            <span class="text">{item.note}</span>
          </p>
        {/if}
      </div>
      <div class="row">
        {#each stepsOf(item) as step (step)}
          <button
            type="button" aria-describedby="item-{item.id}" data-testid="review-{step}"
            onclick={() => (asked = { item, step })}
          >
            {w(isEdit(step) ? step : `mark.${step}`)}
          </button>
        {/each}
      </div>
    </li>
  {/each}
</ul>
{#if asked}
  {@const { item, step } = asked}
  {#if isEdit(step)}
    <ItemDialog incident={item.incident} {item} purpose={step} onwritten={reread} {onclose} />
  {:else}<MarkDialog {item} next={step} onwritten={reread} {onclose} />{/if}
{/if}

<style>
  li {
    padding-block: 0.6rem;
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  li[aria-current='true'] {
    padding-inline-start: 0.6rem;
    border-inline-start: 3px solid var(--accent);
  }

  li .grow {
    flex-basis: 20rem;
    gap: 0.25rem;
  }

  [data-state='withdrawn'] p.text {
    text-decoration: line-through;
  }
</style>
