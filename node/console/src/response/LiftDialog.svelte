<!-- Asks before a public warning is lifted. -->
<script lang="ts">
  import FormDialog from '../forms/FormDialog.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { liftPath, type PublicWarning } from './contract';
  import { w, warningTitle } from './words';

  interface Props {
    warning: PublicWarning;
    onsaved: (warning: PublicWarning) => void;
    onclose: () => void;
  }

  let { warning, onsaved, onclose }: Props = $props();
  const request = new Writer();

  async function lift() {
    const lifted = await request.write<PublicWarning>(liftPath(warning.id), {});
    if (lifted === null) return;
    onsaved(lifted);
    onclose();
  }
</script>

<FormDialog title={w('lift')} action={w('confirmLift')} {request} onsubmit={lift} {onclose}>
  <p class="text"><b>{warningTitle(warning)}</b> · {warning.area}</p>
  <p class="quiet">{w('liftHint')}</p>
</FormDialog>
