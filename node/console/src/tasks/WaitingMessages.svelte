<!-- People whose messages do not get out: who they are, the way to their telephones, and the button
     that says at every console who sees to it. -->
<script lang="ts">
  import { minute } from '../alarms/words';
  import type { Task } from '../contract';
  import Trouble from '../parts/Trouble.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { Requester } from '../state/requester.svelte';
  import { t } from '../words/i18n.svelte';
  import TaskRow from './TaskRow.svelte';
  import { w } from './words';

  let { task }: { task: Task } = $props();

  const requester = new Requester();
  const title = $derived(task.title[prefs.lang]);
  const take = () => requester.send(task.action.path, { method: 'POST', body: {} });
</script>

<TaskRow {title} icon="people" data-testid="task-{task.kind}">
  {#snippet detail()}{minute(task.since_ms)} {task.site_name[prefs.lang]}{/snippet}
  <p>{task.detail[prefs.lang]}</p>
  <Trouble text={requester.trouble} />
  <div class="acts">
    <a class="button" href={task.action.page}>{w('telephone')}<span class="sr"> {title}</span></a>
    <button
      type="button" aria-disabled={requester.busy} data-testid="task-take"
      onclick={(event) => event.detail > 1 || take()}
    >
      {t('short.take')}<span class="sr"> {title}</span>
    </button>
  </div>
</TaskRow>

<style>
  .acts {
    display: flex;
    flex-wrap: wrap;
    gap: 0.43rem 0.57rem;
  }

  .acts > * {
    flex: 1;
  }
</style>
