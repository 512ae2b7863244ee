<!-- Chooses a task's row. Some kinds have controls of their own, which need what the event stream
     says of the run, call or alarm. Any other task leads to its page. -->
<script lang="ts">
  import type { Task } from '../contract';
  import { live } from '../state/live.svelte';
  import AlarmTask from './AlarmTask.svelte';
  import Asking from './Asking.svelte';
  import HalfLaunch from './HalfLaunch.svelte';
  import LinkedTask from './LinkedTask.svelte';
  import MissedCall from './MissedCall.svelte';
  import ShortRun from './ShortRun.svelte';
  import WaitingMessages from './WaitingMessages.svelte';

  let { task, ...shows }: { task: Task; isLive: boolean; hasPicture: boolean } = $props();

  const { kind } = $derived(task);
  const call = $derived(
    kind === 'missed_call' && live.calls?.missed.find(({ id }) => id === task.call),
  );
  const asked = $derived(kind === 'question'
    && live.questions.find(({ run, step }) => run.id === task.run && step.id === task.step));
  const half = $derived(
    kind === 'second_launch' && live.halves.find((one) => one.half.intent === task.intent),
  );
  const short = $derived(kind === 'unreached' && live.short.find(({ run }) => run.id === task.run));
</script>

{#if kind === 'alarm' || kind === 'fault'}<AlarmTask {task} {...shows} />
{:else if call}<MissedCall {call} />
{:else if asked}<Asking {...asked} />
{:else if half}<HalfLaunch {...half} />
{:else if short}<ShortRun {...short} />
{:else if kind === 'messages_waiting'}<WaitingMessages {task} />
{:else}<LinkedTask {task} />{/if}
