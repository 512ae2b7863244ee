<!-- The devices and lower platforms that may register, each with the state that its site reports. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import { live } from '../../state/live.svelte';
  import { prefs } from '../../state/prefs.svelte';
  import { directory } from '../directory.svelte';
  import { SiteAnswers } from '../outlets/site-answers.svelte';
  import type { Edit } from '../schema';
  import Section from '../Section.svelte';
  import CatalogueDialog from './CatalogueDialog.svelte';
  import { allDevices, DEVICES_PATH, type Devices } from './contract';
  import SitePlatform from './SitePlatform.svelte';
  import { w } from './words';

  const answers = new SiteAnswers<Devices>(DEVICES_PATH, allDevices);
  const siteOf = ({ before }: Edit) => String(before?.['site'] ?? '');
  const sites = $derived(directory.entries('gb_device').map(siteOf).filter(Boolean));
  const devices = $derived(new Map([...answers.bySite].flatMap(([site, answer]) => (
    typeof answer === 'string' ? [] : answer.devices.map((one) => [one.id, { site, device: one }] as const)
  ))));
  let site = $state(live.here?.id ?? '');
  let openId = $state('');
  /** It stays open while its site is silent for a moment. */
  let opened = $state.raw<ReturnType<typeof devices.get>>();

  $effect(() => {
    opened = openId === '' ? undefined : devices.get(openId) ?? untrack(() => opened);
  });

  $effect(() => {
    void directory.version;
    return untrack(() => answers.poll(() => sites.filter((one) => one !== site)));
  });
</script>

<SitePlatform bind:site {answers} />
<Section section="gb_device">
  {#snippet beside(entry)}
    {@const answer = answers.bySite.get(siteOf(entry))}
    {@const device = devices.get(entry.id)?.device}
    {#if typeof answer === 'string'}<span class="quiet">{w(answer)}</span>
    {:else if device}
      {@const counts = { n: device.channels, cameras: device.cameras }}
      {#if !device.has_password}<span class="tag tone-fault">{w('noPassword')}</span>{/if}
      <span
        class="tag" class:tone-fault={device.state !== 'online'} title={device.why?.[prefs.lang]}
        data-state={device.state}
      >
        {w(device.state)}
      </span>
      <button
        type="button" class="link num" title={w('channelsHint', counts)} data-act="channels"
        onclick={() => (openId = device.id)}
      >
        {w('channelsOf', counts)}<span class="sr"> {device.name}</span>
      </button>
    {/if}
  {/snippet}
</Section>
{#if opened}
  {@const { site: at, device } = opened}
  <CatalogueDialog site={at} {device} onread={() => answers.read(at)} onclose={() => (openId = '')} />
{/if}
