<!-- On a conference's card: leads to its video meeting, or makes it one. -->
<script lang="ts">
  import type { Conference } from '../contract';
  import FormDialog from '../forms/FormDialog.svelte';
  import { Writer } from '../forms/writer.svelte';
  import Icon from '../parts/Icon.svelte';
  import Layout from '../parts/Layout.svelte';
  import { meetingPage } from './contract';
  import { addVideo } from './opening';
  import { w } from './words';

  let { conference, isMeeting }: { conference: Conference; isMeeting: boolean } = $props();
  const testid = $derived(`conf-${conference.number}-video`);
  const request = new Writer();
  let isAsking = $state(false);
  let textsLinks = $state(true);
</script>

{#if isMeeting}
  <a class="button" href={meetingPage(conference.id)} data-testid={testid}>
    <Icon name="camera" size={14} />{w('toMeeting')}<span class="sr">{conference.number}</span>
  </a>
{:else if conference.here}
  <button type="button" onclick={() => (isAsking = true)} data-testid={testid} data-staff>
    <Icon name="camera" size={14} />{w('addVideo')}<span class="sr">{conference.number}</span>
  </button>
{/if}
{#if isAsking}
  <Layout>
    <FormDialog
      title="{w('addVideo')} · {conference.number}" action={w('addVideo')} {request}
      onsubmit={() => addVideo(request, conference.id, textsLinks)}
      onclose={() => (isAsking = false)}
    >
      <p>{w('addVideoWhat')}</p>
      <label class="check">
        <input type="checkbox" bind:checked={textsLinks} data-field="text_links" />{w('textLinks')}
      </label>
    </FormDialog>
  </Layout>
{/if}
