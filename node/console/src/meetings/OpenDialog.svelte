<!-- Opens a video meeting with people, radios and outside numbers, or with nobody yet. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { SvelteMap } from 'svelte/reactivity';

  import FormDialog from '../forms/FormDialog.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { groups } from '../talk/groups.svelte';
  import MemberPicker from '../talk/MemberPicker.svelte';
  import { openMeeting } from './opening';
  import { w } from './words';

  let { onclose }: { onclose: () => void } = $props();
  const chosen = new SvelteMap<string, string>();
  const request = new Writer();

  onMount(() => void groups.overview.read());
</script>

<FormDialog
  title={w('open')} action={w('open')} {request} {onclose}
  onsubmit={() => openMeeting(request, [...chosen.keys()])}
>
  <p class="quiet">{w('openHint')}</p>
  <MemberPicker {chosen} offersGroups isByPerson />
</FormDialog>
