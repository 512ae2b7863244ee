<!-- What the map shows: kinds of marks, 天地图, and each imported layer with its source. -->
<script lang="ts">
  import Icon from '../parts/Icon.svelte';
  import Popover from '../parts/Popover.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { link } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { said } from '../words/i18n.svelte';
  import { layers, TIANDITU_STYLES } from './layers.svelte';
  import { ICONS } from './marks';
  import { creditOf, w } from './words';

  /** Sites and stations are not among them, so that no alarm can be switched off. */
  const OPTIONAL = [
    'unit', 'flood', 'camera', 'speaker', 'person', 'vehicle', 'field', 'danger',
  ] as const;

  const { layers: all = [], tianditu } = $derived({ ...layers.list().value });
</script>

<Popover label={w('layers')} testid="map-layers" panelTestid="map-layer-menu" end>
  {#snippet button()}{w('layers')}<Icon name="open" size={14} />{/snippet}
  <div>
    {#each OPTIONAL as kind (kind)}
      {@const icon = ICONS[kind]}
      <label>
        <input type="checkbox" bind:checked={() => layers.isOn(kind), (on) => layers.choose(kind, on)} />
        {w(kind)}{#if icon}<Icon name={icon} size={14} />{/if}
      </label>
    {/each}
  </div>
  <h3>{w('base')}</h3>
  {#each all as one (one.id)}
    <label>
      <input
        type="checkbox"
        bind:checked={() => layers.isLayerOn(one), (on) => layers.choose(`layer.${one.id}`, on)}
      />
      <span>{one.name}<br /><span class="quiet">{creditOf(one)}</span></span>
      {#if one.state !== 'here'}<span class="tag">{w(one.state)}</span>{/if}
    </label>
  {:else}<p class="quiet">{w('noLayers')}</p>{/each}
  {#if tianditu}
    <h3>{w('tianditu')}</h3>
    <Segmented
      label={w('tianditu')} options={TIANDITU_STYLES.map((id) => ({ id, title: w(id) }))}
      bind:value={() => layers.tianditu, (style) => layers.choose('tianditu', style)}
    />
    <Trouble text={tianditu.failure ? said(tianditu.failure) : null} />
  {/if}
  {#if session.holdsEverywhere('commander', 'admin', 'system_admin')}
    <a href={link.admin('layer')}>{w('import')}</a>
  {/if}
</Popover>

<style>
  div {
    display: grid;
    grid-template-columns: 1fr 1fr;
    column-gap: 1.5rem;
  }

  label {
    display: flex;
    gap: 0.5rem;
    align-items: center;
    min-height: var(--control);
    overflow-wrap: anywhere;
  }
</style>
