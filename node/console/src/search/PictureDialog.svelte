<!-- Adds what a camera shows now to an incident. -->
<script lang="ts">
  import FormDialog from '../forms/FormDialog.svelte';
  import { Writer } from '../forms/writer.svelte';
  import { siteName } from '../state/acts';
  import { allCameras } from '../state/cameras';
  import { incidentPath, type Incident } from './contract';
  import { w } from './words';

  interface Props {
    incident: Incident;
    onadded: () => void;
    onclose: () => void;
  }

  let { incident, onadded, onclose }: Props = $props();
  const request = new Writer();
  let picked = $state<string | null>(null);
  const groups = $derived((['ownCameras', 'otherCameras'] as const).map((name) => ({
    name,
    cameras: allCameras().filter(({ site }) => (
      incident.sites.includes(site) === (name === 'ownCameras')
    )),
  })).filter(({ cameras }) => cameras.length > 0));
  const camera = $derived(picked ?? groups[0]?.cameras[0]?.id);

  async function add() {
    if (camera === undefined) return;
    if (await request.write(`${incidentPath(incident.id)}/pictures`, { camera }) === null) return;
    onadded();
    onclose();
  }
</script>

<FormDialog
  title={w('addPicture')} action={w(request.busy ? 'takingPicture' : 'takePicture')} {request}
  problem={camera === undefined ? w('noCameras') : null} onsubmit={add} {onclose}
>
  <label class="field">
    {w('camera')}
    <select bind:value={() => camera, (id) => (picked = id ?? null)} data-field="camera" data-first>
      {#each groups as { name, cameras } (name)}
        <optgroup label={w(name)}>
          {#each cameras as one (one.id)}
            <option value={one.id}>{siteName(one.site)} · {one.name}</option>
          {/each}
        </optgroup>
      {/each}
    </select>
  </label>
</FormDialog>
