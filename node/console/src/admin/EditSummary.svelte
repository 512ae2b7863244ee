<!-- What one edit does to its entry: each key with its old and its new value. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  import { listed } from '../forms/words';
  import { directory } from './directory.svelte';
  import EditBadge from './EditBadge.svelte';
  import { w } from './fields/words';
  import { entryName, named } from './names.svelte';
  import { fieldsOf, title, told, type Edit, type Fields, type Namer, type Schema } from './schema';

  interface Props { edit: Edit; namer?: Namer; children?: Snippet }

  let { edit, namer = named, children }: Props = $props();
  const schema = $derived(directory.schemas[edit.section]);

  /** A dated shift goes on naming a person who has been removed. */
  const nameOrGone: Namer = (sections, id) => (
    namer(sections, id) ?? (sections.join() === 'person' ? w('removedPerson') : undefined)
  );

  interface Line { name: string; before: string; after: string; isRows: boolean }

  function lines(of: Schema | undefined, before: Fields, after: Fields): Line[] {
    const keys = new Set([of?.properties ?? {}, before, after].flatMap(Object.keys));
    return [...keys].flatMap((key) => {
      const [inner, was, is] = [of?.properties?.[key], before[key], after[key]];
      if (inner?.['x-made'] || key === 'sha256') return [];
      if (JSON.stringify(was) === JSON.stringify(is)) return [];
      const isTable = inner?.properties && !inner['x-upload'];
      if (isTable) return lines(inner, fieldsOf(was), fieldsOf(is));
      const words = (value: typeof was) => (Array.isArray(value)
        ? value.map((one) => told(inner?.items, one, nameOrGone))
        : [told(inner, value, namer)].filter(Boolean));
      // For a list, show only what is removed and added, unless just its order changes.
      const [old, now] = [words(was), words(is)];
      const gone = old.filter((one) => !now.includes(one));
      const come = now.filter((one) => !old.includes(one));
      const [from, to] = gone.length + come.length > 0 ? [gone, come] : [old, now];
      if (from.length + to.length === 0) return [];
      const isRows = inner?.items?.type === 'object';
      const joined = (all: string[]) => (isRows ? all.join('\n') : listed(all));
      return [{ name: title(inner) || key, before: joined(from), after: joined(to), isRows }];
    });
  }
</script>

<li data-testid="edit-{edit.section}-{edit.id}">
  <p class="head">
    <EditBadge {edit} />
    <b class="grow">{title(schema) || edit.section} · {entryName(edit)}</b>
    {@render children?.()}
  </p>
  {#if edit.after !== null}
    <dl>
      {#each lines(schema, edit.before ?? {}, edit.after) as line, at (at)}
        {@const { name, before, after, isRows } = line}
        <dt class="quiet">{name}</dt>
        <dd class:rows={isRows}>
          {#if before}<del>{before}</del>{/if}
          {before && after && !isRows ? '→' : ''}
          {#if after}<ins>{after}</ins>{/if}
        </dd>
      {/each}
    </dl>
  {/if}
</li>

<style>
  li {
    padding: 0.4rem 0;
    border-top: 1px solid var(--line);
  }

  .head {
    display: flex;
    gap: 0.5rem;
    align-items: center;
  }

  dl {
    display: grid;
    grid-template-columns: min(11rem, 35%) 1fr;
    gap: 0.1rem 0.8rem;
    overflow-wrap: anywhere;
  }

  .rows > * {
    display: block;
    white-space: pre-line;
  }

  del {
    color: var(--ink-3);
  }

  ins {
    color: var(--ink-2);
    text-decoration: none;
  }
</style>
