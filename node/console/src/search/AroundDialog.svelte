<!-- Asks for one moment, to show what happened before and after it. -->
<script lang="ts">
  import FormDialog from '../forms/FormDialog.svelte';
  import { clock } from '../state/clock.svelte';
  import TimeField from './TimeField.svelte';
  import { around, AROUND_MINUTES, startOf, toField, type Period } from './times';
  import { w } from './words';

  let { onchosen, onclose }: { onchosen: (period: Period) => void; onclose: () => void } = $props();
  let at = $state(toField(clock.node));
  let trouble = $state<string | null>(null);

  function choose() {
    const ms = startOf(at);
    if (ms === undefined) {
      trouble = w('unfinishedTime');
      return;
    }
    onchosen(around(ms));
    onclose();
  }
</script>

<FormDialog
  title={w('aroundTitle', { n: AROUND_MINUTES })} action={w('search')}
  request={{ busy: false, trouble }} onsubmit={choose} {onclose}
>
  <TimeField label={w('moment')} name="at" bind:value={at} first />
</FormDialog>
