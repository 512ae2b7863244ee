<!-- A camera's presets: those of the directory at once, then those that the camera lists. -->
<script lang="ts">
  import { onMount, tick } from 'svelte';

  import Trouble from '../parts/Trouble.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { Requester } from '../state/requester.svelte';
  import { ANSWER_TIMEOUT_MS, CONSOLE, pathOf } from './contract';
  import type { Preset, Presets, Steerable } from './contract';
  import { nextSequence } from './drive';
  import { w } from './words';

  let { steerable, ongo }: { steerable: Steerable; ongo: (token: string) => void } = $props();
  const [reading, saving] = [new Requester(), new Requester()];
  let listed = $state.raw<Presets | null>(null);
  let name = $state<string | null>(null);
  /** Asked for only where the camera cannot name a free one. */
  let number = $state('');
  let saved = $state.raw<Preset | null>(null);
  let field = $state<HTMLInputElement>();
  let opener = $state<HTMLElement>();
  const path = $derived(pathOf(steerable.id, 'presets'));
  const presets = $derived(listed?.presets ?? steerable.presets);
  const namesake = $derived(presets.find((one) => one.name === name?.trim()));
  const isNameKept = $derived(presets.some(({ token, name: kept }) => (
    token === saved?.token && kept === saved.name
  )));

  async function read() {
    listed = await reading.send<Presets>(path, { timeoutMs: ANSWER_TIMEOUT_MS }) ?? listed;
  }

  async function toggle() {
    [name, number, saved] = [name === null ? '' : null, '', null];
    await tick();
    (field ?? opener)?.focus();
  }

  async function save() {
    if (!name?.trim()) return field?.focus();
    const token = number.normalize('NFKC').trim() || namesake?.token;
    const body = { name: name.trim(), token, console: CONSOLE, sequence: nextSequence() };
    const options = { method: 'POST', body, timeoutMs: ANSWER_TIMEOUT_MS } as const;
    const preset = await saving.send<Preset>(path, options);
    if (preset === null) return;
    await toggle();
    await read();
    saved = preset;
  }

  function pressed(event: KeyboardEvent) {
    if (event.isComposing || (event.key !== 'Enter' && event.key !== 'Escape')) return;
    event.preventDefault();
    void (event.key === 'Enter' ? save() : toggle());
  }

  onMount(() => void read());
</script>

<div class="row">
  <h3 class="grow">{w('presets')}</h3>
  {#if steerable.may_save}
    <button
      bind:this={opener} type="button" class="link" aria-expanded={name !== null}
      onclick={() => void toggle()} data-testid="preset-keep"
    >
      {w('keep')}
    </button>
  {/if}
</div>
{#if name !== null}
  <div class="row">
    <input
      bind:this={field} bind:value={name} type="text" class="grow" autocomplete="off"
      placeholder={w('presetName')} aria-label={w('presetName')} onkeydown={pressed}
      data-testid="preset-name"
    />
    <button type="button" aria-disabled={saving.busy} onclick={() => void save()} data-testid="preset-save">
      {w(namesake ? 'overwrite' : 'save')}
    </button>
  </div>
  {#if !listed || listed.said || saving.trouble || number}
    <input
      bind:value={number} type="text" autocomplete="off" placeholder={w('presetNumber')}
      aria-label={w('presetNumber')} onkeydown={pressed} data-testid="preset-number"
    />
  {/if}
  <Trouble text={saving.trouble} />
{/if}
{#if saved !== null}
  <p class="quiet" role="status">{w(isNameKept ? 'saved' : 'savedUnnamed', { ...saved })}</p>
{/if}
<ul>
  {#each presets as preset (preset)}
    <li>
      <button
        type="button" title={preset.name} onclick={() => ongo(preset.token)}
        data-testid="preset-{preset.token}"
      >
        <span class="ellipsis">{preset.name || preset.token}</span>
      </button>
    </li>
  {:else}
    {#if listed && !listed.said}<li class="quiet">{w('noPresets')}</li>{/if}
  {/each}
</ul>
{#if listed?.said || reading.trouble}
  <p class="quiet">{reading.trouble ?? listed?.said?.[prefs.lang]}</p>
{/if}

<style>
  .row {
    display: flex;
    align-items: center;
    gap: 0.25rem;
  }

  ul {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 0.25rem;
  }

  li button {
    width: 100%;
    padding-inline: 0.3rem;
  }
</style>
