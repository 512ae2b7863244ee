<!-- The duty of one site: its schedule, log, hand-over and roll calls. -->
<script lang="ts">
  import { siteName } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import './duty.css';
  import SiteDuty, { PARTS } from './SiteDuty.svelte';
  import { w } from './words';

  let { part: asked }: { part: string } = $props();
  const own = session.who?.site ?? '';
  let site = $state(own);
  const part = $derived(PARTS.find((one) => one === asked) ?? 'schedule');
  const sites = $derived([own, ...live.sites.map(({ id }) => id).filter((id) => id !== own)]);
</script>

<div class="duty">
  <div class="row bar">
    <nav class="row" aria-label={w('parts')}>
      {#each PARTS as one (one)}
        <a
          class="button" href={link.duty(one)} aria-current={one === part ? 'page' : undefined}
          data-testid="duty-part-{one}"
        >
          {w(`part.${one}`)}
        </a>
      {/each}
    </nav>
    <label class="check">
      {w('site')}
      <select bind:value={site} data-testid="duty-site">
        {#each sites as id (id)}<option value={id}>{id} {siteName(id)}</option>{/each}
      </select>
    </label>
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="panel-body" tabindex="0" role="region" aria-label={w(`part.${part}`)}>
    {#key site}<SiteDuty {site} {part} />{/key}
  </div>
</div>

<style>
  .bar {
    justify-content: space-between;
    padding: 0.5rem 0.9rem;
    border-bottom: 1px solid var(--line);
  }

  nav {
    gap: 0.3rem;
  }

  @media (width < 500px) {
    a {
      padding-inline: 0.35rem;
    }
  }

  a[aria-current='page'] {
    border-color: var(--accent);
    background: var(--accent-soft);
    box-shadow: inset 0 -2px var(--accent);
    color: var(--accent);
  }

  .panel-body {
    display: grid;
    flex: 1 1 auto;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.7rem;
    align-content: start;
    padding: 0.7rem 0.9rem;
    outline-offset: -3px;
  }
</style>
