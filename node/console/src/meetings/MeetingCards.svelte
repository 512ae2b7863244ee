<!-- Above the dock of every other page: an invitation, and guests who wait. -->
<script lang="ts">
  import Card from '../dock/Card.svelte';
  import Icon from '../parts/Icon.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { where } from '../state/route.svelte';
  import { tasks } from '../tasks/tasks.svelte';
  import { meetingPage } from './contract';

  const open = $derived(where.route.at === 'meetings' ? where.route.meeting : null);
  const calls = $derived(tasks.all.filter(({ kind, action }) => (
    kind.startsWith('meeting_') && (open === null || action.page !== meetingPage(open))
  )));
</script>

<!-- A card that was closed returns when another guest waits. -->
{#each calls as { id: task, title, detail, action } (task + detail.zh)}
  <Card closable>
    <Icon name="camera" />
    <b data-testid="meeting-call">{title[prefs.lang]}</b>
    <a class="button primary" href={action.page}>{action.label[prefs.lang]}</a>
  </Card>
{/each}
