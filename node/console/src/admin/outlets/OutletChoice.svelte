<!-- Chooses a robot, a webhook or a receiver of CAP among those that the sites have set up. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import type { Schemas } from '../../contract';
  import { listed } from '../../forms/words';
  import { siteName } from '../../state/acts';
  import { live } from '../../state/live.svelte';
  import { t } from '../../words/i18n.svelte';
  import type { ControlProps } from '../fields/form';
  import { OUTLETS_PATH } from './outlet';
  import { SiteAnswers } from './site-answers.svelte';
  import { w } from './words';

  let { common, text, onchange, channel }: ControlProps & { channel: string } = $props();
  const answers = new SiteAnswers<Schemas['OutletsAnswer']>(OUTLETS_PATH);
  const found = $derived([...answers.bySite].flatMap(([site, answer]) => (
    (typeof answer === 'string' ? [] : answer.outlets)
      .filter((one) => one.channel === channel).map(({ name }) => ({ name, site }))
  )));

  function labelOf(name: string): string {
    const sites = found.filter((one) => one.name === name).map(({ site }) => siteName(site));
    return [name, listed(sites)].filter(Boolean).join(' · ');
  }

  onMount(() => answers.poll(() => (
    live.sites.filter(({ health }) => health !== 'no-node').map(({ id }) => id)
  )));
</script>

<select {...common} value={text} onchange={({ currentTarget }) => onchange(currentTarget.value)}>
  {#each new Set(['', ...found.map(({ name }) => name), text]) as name (name)}
    <option value={name}>{labelOf(name)}</option>
  {/each}
</select>
<span class="quiet">{answers.isComplete ? w('notListed') : t('app.loading')}</span>
