<!-- A text or a recording for the ticked zones. The mode is the button; there is no default. -->
<script lang="ts">
  import type { Mode } from '../contract';
  import Dialog from '../parts/Dialog.svelte';
  import Icon from '../parts/Icon.svelte';
  import ZoneWarnings from '../parts/ZoneWarnings.svelte';
  import { broadcast as send, siteName } from '../state/acts';
  import { broadcast, PRIORITIES } from '../state/broadcast.svelte';
  import { catalogue } from '../state/catalogue.svelte';
  import { live } from '../state/live.svelte';
  import { named, said, t, word } from '../words/i18n.svelte';

  let { onclose }: { onclose: () => void } = $props();

  /** As the node has it. */
  const TEXT_MAX = 200;
  const MODES: Mode[] = ['drill', 'real'];

  let text = $state('');
  /** Empty: the text is spoken. */
  let audio = $state('');
  let repeat = $state(2);

  const zones = $derived(broadcast.zones);
  const sites = $derived([...new Set(zones.map((zone) => zone.site))]);
  const length = $derived([...text.trim()].length);
  const recordings = $derived((catalogue.audio ?? []).filter((one) => !one.text.includes('{')));
  const refused = $derived.by(() => {
    const chosen = recordings.find((one) => one.id === audio);
    return sites.map((site) => chosen?.refused?.[site]).find((why) => why !== undefined);
  });
  const ready = $derived(audio !== '' || (/[\p{L}\p{N}]/u.test(text) && length <= TEXT_MAX));

  function go(mode: Mode) {
    const what = audio === '' ? { text } : { audio };
    send(zones, { ...what, repeat, priority: broadcast.priority }, mode);
    onclose();
  }
</script>

<Dialog title={t('broadcast.title', { n: zones.length })} testid="broadcast-dialog" wide {onclose}>
  {#each sites as id (id)}
    {@const health = live.site(id)?.health}
    <p class="small">
      <b>{siteName(id)}</b> · {zones.filter((zone) => zone.site === id).map(named).join(' · ')}
    </p>
    {#if health === 'cut' || health === 'suspect'}
      <p class="note tone-bad">
        <Icon name="broken" size={14} />
        {t('launch.cut', { site: siteName(id), health: word('health', health) })}
      </p>
    {/if}
  {/each}
  <ZoneWarnings zones={zones.filter((zone) => live.site(zone.site)?.health !== 'cut')} />
  <label>
    {t('broadcast.text')}
    <textarea
      bind:value={text} rows="3" disabled={audio !== ''} data-first data-testid="broadcast-text"
    ></textarea>
    <span class="small num" class:over={length > TEXT_MAX}>
      {t('broadcast.count', { n: length, most: TEXT_MAX })}
    </span>
  </label>
  <div class="choices">
    <label>
      {t('broadcast.what')}
      <select bind:value={audio} data-testid="broadcast-audio">
        <option value="">{t('broadcast.typed')}</option>
        {#each recordings as one (one.id)}<option value={one.id}>{one.text}</option>{/each}
      </select>
    </label>
    <label>
      {t('page.repeat')}
      <select bind:value={repeat} data-testid="broadcast-repeat">
        {#each [1, 2, 3, 4, 5] as n (n)}<option value={n}>{n}</option>{/each}
      </select>
    </label>
    <label>
      {t('broadcast.priority')}
      <select bind:value={broadcast.priority}>
        {#each PRIORITIES as one (one)}<option value={one}>{t(`broadcast.${one}`)}</option>{/each}
      </select>
    </label>
  </div>
  {#if refused !== undefined}
    <p class="note tone-warn" role="status"><Icon name="alert" size={14} />{said(refused)}</p>
  {/if}
  {#snippet actions()}
    <button type="button" onclick={onclose}>{t('dialog.cancel')}</button>
    {#each MODES as mode (mode)}
      <button
        type="button" class={mode} disabled={!ready || (mode === 'real' && refused !== undefined)}
        onclick={() => go(mode)} data-testid="broadcast-go-{mode}"
      >
        {word('page.go', mode)}
      </button>
    {/each}
  {/snippet}
</Dialog>

<style>
  label {
    display: grid;
    gap: 0.25rem;
    min-width: 0;
    color: var(--ink-2);
  }

  textarea {
    padding: 0.45rem 0.6rem;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--panel);
    color: var(--ink);
    font: inherit;
    resize: vertical;
  }

  select {
    width: 100%;
  }

  .choices {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto auto;
    gap: 0.6rem;
  }

  .over {
    color: var(--bad);
    font-weight: 600;
  }

  /* A finger that means the one must not hit the other. */
  .real {
    margin-left: 1.25rem;
  }
</style>
