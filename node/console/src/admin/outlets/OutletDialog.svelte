<!-- The form of one outlet. A secret is typed here and never shown again. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import type { Schemas } from '../../contract';
  import FormDialog from '../../forms/FormDialog.svelte';
  import { inLanguage } from '../../forms/words';
  import { siteName } from '../../state/acts';
  import { Requester } from '../../state/requester.svelte';
  import { LONG_TIMEOUT_MS } from '../directory.svelte';
  import { w as common } from '../words';
  import { pathOf, titleOf, type Outlet } from './outlet';
  import { fieldsOf, settingsOf, textsOf, usualTexts } from './settings';
  import type { OutletField, Settings, SmsTemplate, Texts } from './settings';
  import SmsTemplates, { newTemplate } from './SmsTemplates.svelte';
  import { w } from './words';

  interface Props {
    site: string;
    channel: Outlet['channel'];
    outlet: Outlet | null;
    /** The ids of the site's outlets. */
    taken: string[];
    onsaved: (id: string, answer: Schemas['OutletSaved']) => void;
    onclose: () => void;
  }

  let { site, channel, outlet, taken, onsaved, onclose }: Props = $props();
  const before: Settings = untrack(() => outlet?.settings ?? {});
  let texts: Texts = $state(untrack(() => (
    outlet
      ? { provider: '', ...textsOf(before), certificate: outlet.certificate ?? '' }
      : usualTexts(fieldsOf(channel))
  )));
  let templates = $state(untrack(() => (
    outlet ? structuredClone(before['template'] ?? []) as SmsTemplate[] : [newTemplate()]
  )));
  let dropsSecret = $state(false);
  let problem = $state<string | null>(null);
  let grid: HTMLElement;
  const request = new Requester();
  const provider = $derived(texts['provider'] ?? '');
  const fields = $derived(
    fieldsOf(channel, provider).filter((one) => !outlet || one.key !== 'name'),
  );

  function isKept(key: string): boolean {
    if (outlet === null || provider !== (before['provider'] ?? '')) return false;
    return key === 'secret' ? outlet.has_secret : key === 'url' && !('url' in before);
  }

  function change(key: string, text: string) {
    problem = null;
    if (key === 'provider') {
      texts = usualTexts(fieldsOf(channel, text));
      templates = text === 'mas' ? [] : [newTemplate()];
    }
    texts[key] = text;
  }

  function read(): Settings | null {
    try {
      return { ...settingsOf(fields, texts), ...(provider ? { template: templates } : {}) };
    } catch {
      return null;
    }
  }

  async function save() {
    const name = texts['name']?.normalize('NFKC').replace(/\s/g, '');
    const [id, settings] = [outlet?.id ?? (name ? `${channel}:${name}` : channel), read()];
    if (settings === null) problem = w('badParameters');
    if (outlet === null && taken.includes(id)) problem = w('nameTaken');
    if (!grid.closest('form')?.reportValidity() || problem !== null) return;
    const secret = texts['secret'] || (isKept('secret') && !dropsSecret ? null : '');
    const body = { settings, secret, certificate: texts['certificate'] || null };
    const options = { method: 'PUT', body, timeoutMs: LONG_TIMEOUT_MS } as const;
    const answer = await request.send<Schemas['OutletSaved']>(pathOf(site, id), options);
    if (answer) onsaved(id, answer);
  }
</script>

{#snippet control({ key, label, type, choices, hint, pattern, isOptional, isRare }: OutletField)}
  {@const shared = {
    'data-field': key, 'data-first': key === fields[0]?.key ? '' : undefined,
    oninput: (event: Event) => change(key, (event.target as HTMLInputElement).value),
  }}
  {@const value = texts[key] ?? ''}
  <label class="field" class:whole={type === 'lines'}>
    <span>{inLanguage(...label)}{isOptional ? w('optional') : ''}</span>
    {#if choices}
      <select {...shared} {value}>
        {#each Object.entries(choices) as [choice, words] (choice)}
          <option value={choice}>{inLanguage(...words)}</option>
        {/each}
      </select>
    {:else if type === 'lines'}
      <textarea {...shared} {value} rows="3" spellcheck="false"></textarea>
    {:else}
      <input
        {...shared} {...type === 'number' ? { min: 1, max: 65_535 } : {}} {value} {pattern}
        type={type ?? 'text'} autocomplete={type === 'password' ? 'new-password' : 'off'}
        required={!isOptional && !isRare && !isKept(key)} spellcheck="false"
        placeholder={isKept(key) ? w('kept') : undefined}
      />
    {/if}
    {#if hint}<span class="quiet">{inLanguage(...hint)}</span>{/if}
  </label>
{/snippet}

<FormDialog
  title="{siteName(site)} · {outlet ? titleOf(outlet) : w(channel)}" action={common('save')}
  {request} {problem} onsubmit={save} {onclose}
>
  <div class="pairs" bind:this={grid}>
    {#each fields.filter((one) => !one.isRare) as field (field.key)}{@render control(field)}{/each}
  </div>
  {#if provider}<SmsTemplates bind:templates {provider} />{/if}
  <details>
    <summary>{w('more')}</summary>
    <div class="pairs">
      {#each fields.filter((one) => one.isRare) as field (field.key)}{@render control(field)}{/each}
      {#if isKept('secret') && !provider}
        <label><input type="checkbox" bind:checked={dropsSecret} /> {w('dropSecret')}</label>
      {/if}
    </div>
  </details>
</FormDialog>

<style>
  .pairs {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(15rem, 1fr));
    align-items: start;
    gap: 0.7rem 1rem;
  }

  .field {
    display: grid;
    gap: 0.2rem;
  }

  .whole {
    grid-column: 1 / -1;
  }
</style>
