<!-- Whether an edit adds, changes or removes its entry; nothing where it leaves it as it is. -->
<script lang="ts">
  import type { Edit } from './schema';
  import { w } from './words';

  const TONES = { added: 'ok', changed: 'info', removed: 'bad' };
  let { edit }: { edit: Edit } = $props();
  const kind = $derived(!edit.before ? 'added' : edit.after ? 'changed' : 'removed');
</script>

{#if edit.before !== edit.after}
  <span class="tone-{TONES[kind]}" data-edit={kind}>{w(kind)}</span>
{/if}

<style>
  span {
    padding: 0.05rem 0.45rem;
    border-radius: var(--r-s);
    background: var(--tone-soft);
    color: var(--tone);
    white-space: nowrap;
  }
</style>
