<!-- Passwords are no part of the directory and of no draft: they count at once. Those of people,
     carriers and cameras are typed; those of telephones are made by the node, and shown once. -->
<script lang="ts" module>
  import { may } from './directory.svelte';
  import { fieldsOf, type Edit } from './schema';

  export function hasPassword({ section, before }: Edit): boolean {
    if (before === null) return false;
    if (section === 'person') return may.setPasswords() && before['roles'] !== undefined;
    if (section === 'camera') return may.configure() && String(before['url']).startsWith('rtsp:');
    const others = ['site', 'extension', 'zone', 'trunk', 'dial_up', 'gb_device', 'gb_upper'];
    return may.configure() && others.includes(section);
  }
</script>

<script lang="ts">
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import type { Ask } from '../state/api';
  import { Requester } from '../state/requester.svelte';
  import { t } from '../words/i18n.svelte';
  import { entryName } from './names.svelte';
  import { w } from './words';

  const TIMEOUT_MS = 60_000;
  /** `gb_site` is no section: it stands for a site's GB/T 28181 devices without a password. */
  const VIDEO_SECTIONS = ['camera', 'gb_device', 'gb_site', 'gb_upper'];
  let { entry, name, onclose }: { entry: Edit; name?: string; onclose: () => void } = $props();
  let user = $state('');
  let first = $state('');
  let second = $state('');
  let differs = $state(false);
  let outcome = $state<string | null>(null);
  let made = $state.raw<{ number: string; password: string }[]>([]);
  const request = new Requester();
  const speakers = $derived(entry.before?.['speakers']);
  const numbers = $derived(
    Array.isArray(speakers) ? speakers.map((one) => fieldsOf(one)['extension']) : [entry.id],
  );
  const typed = $derived.by((): [string, Ask] | null => {
    const [id, body] = [encodeURIComponent(entry.id), { password: first }];
    if (entry.section === 'person') return [`people/${id}/password`, { method: 'POST', body }];
    if (VIDEO_SECTIONS.includes(entry.section)) {
      const owner = { of: entry.section, id: entry.id, user: user.trim() || null };
      return ['camera-passwords', { method: 'PUT', body: { ...owner, ...body } }];
    }
    if (entry.section === 'dial_up') {
      return [`speakers/${id}/pin`, { method: 'PUT', body: { pin: first } }];
    }
    return entry.before?.['account'] ? [`trunks/${id}/password`, { method: 'PUT', body }] : null;
  });

  async function send() {
    if (outcome !== null) return onclose();
    differs = first !== second;
    if (differs || (typed !== null && first === '')) return;
    const body = entry.section === 'site' ? { site: entry.id } : { numbers };
    const [path, options] = typed ?? ['secrets', { method: 'POST', body }];
    type Answer = typeof made | { silent?: string[] };
    const patient = { ...options, timeoutMs: TIMEOUT_MS };
    const answer = await request.send<Answer>(`/api/v1/${path}`, patient);
    if (answer === null) return;
    const silent = Array.isArray(answer) ? [] : answer.silent ?? [];
    made = Array.isArray(answer) ? answer : [];
    if (Array.isArray(answer)) outcome = w(made.length > 0 ? 'deviceHow' : 'noneLacking');
    else outcome = silent.length > 0 ? w('silent', { nodes: silent.join(', ') }) : w('saved');
  }
</script>

<Dialog
  title={w('passwordOf', { name: name ?? entryName(entry) })} testid="password-dialog"
  {onclose} onsubmit={() => void send()}
>
  {#if entry.section === 'person'}
    <p><span class="quiet">{w('account')}</span> <b data-testid="account">{entry.id}</b></p>
  {/if}
  {#if outcome !== null}
    <p class="note" role="status" data-testid="password-saved">{outcome}</p>
    {#each made as { number, password } (number)}
      <p><b>{number}</b> <code data-testid="made-{number}">{password}</code></p>
    {/each}
  {:else if entry.section === 'site'}
    <p>{w('makeLacking')}</p>
  {:else if typed === null}
    <p>{w('makeWarning', { numbers: numbers.join(', ') })}</p>
  {:else}
    {#if VIDEO_SECTIONS.includes(entry.section)}<p class="quiet">{w('sameThere')}</p>{/if}
    {#if entry.section === 'camera'}
      <label>
        {w('user')}
        <input autocomplete="off" required bind:value={user} data-testid="password-user" data-first />
      </label>
    {/if}
    <label>
      {w('newPassword')}
      <input
        type="password" autocomplete="new-password" bind:value={first}
        data-testid="password-first" data-first
      />
    </label>
    <label>
      {w('again')}
      <input
        type="password" autocomplete="new-password" bind:value={second}
        data-testid="password-second"
      />
    </label>
  {/if}
  <Trouble text={differs ? w('mismatch') : request.trouble} />
  {#snippet actions()}
    <button type="submit" class="primary" aria-disabled={request.busy} data-testid="password-go">
      {outcome !== null ? t('dialog.close') : w(typed === null ? 'make' : 'save')}
    </button>
  {/snippet}
</Dialog>

<style>
  label {
    display: grid;
    gap: 0.2rem;
  }
</style>
