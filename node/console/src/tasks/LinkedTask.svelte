<!-- A task in the node's words, such as an order to sign. Its button opens the page on which the
     work is read and done. -->
<script lang="ts">
  import { minute } from '../alarms/words';
  import type { Task } from '../contract';
  import Trouble from '../parts/Trouble.svelte';
  import { acknowledge } from '../state/alarms';
  import { clock } from '../state/clock.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { Requester } from '../state/requester.svelte';
  import { dateAndTime } from '../words/time';
  import TaskRow from './TaskRow.svelte';
  import { w } from './words';

  let { task }: { task: Task } = $props();

  const requester = new Requester();
  const title = $derived(task.title[prefs.lang]);
  const icon = $derived(task.order ? 'doc' : task.kind.startsWith('meeting_') ? 'camera' : 'clock');
  const href = $derived(task.action.page + (task.kind === 'hand_over' ? `/${task.shift_ms}` : ''));
</script>

<TaskRow
  {title} {icon} level={task.level} mode={task.mode}
  data-testid="task-{task.kind}"
>
  {#snippet detail()}
    {task.detail[prefs.lang] || task.site_name[prefs.lang]}
    {#if task.due_ms !== null}
      {@const n = Math.ceil((task.due_ms - clock.node) / 60_000)}
      {@const at = minute(task.due_ms)}
      <br />
      <span class="no-print">
        {#if n > 0}{w(n > 90 ? 'due' : 'left', { n, at })}
        {:else}<b>{w('overdue', { at })}</b>{/if}
      </span>
      <span class="only-print">
        {w(n > 0 ? 'due' : 'overdue', { at: dateAndTime(task.due_ms).slice(0, -3) })}
      </span>
    {/if}
  {/snippet}
  {#snippet action()}
    <a class="button" {href}>{task.action.label[prefs.lang]}<span class="sr"> {title}</span></a>
  {/snippet}
  {#if task.alarms.length > 0}
    <button
      type="button" aria-disabled={requester.busy} data-testid="task-acknowledge"
      onclick={(event) => event.detail > 1 || requester.run(() => acknowledge(task.alarms))}
    >
      {w('silence')}
    </button>
    <Trouble text={requester.trouble} />
  {/if}
</TaskRow>
