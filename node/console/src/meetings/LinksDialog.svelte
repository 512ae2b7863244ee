<!-- A meeting's personal links for mobiles: to whom they went, and issuing, handing over and
     revoking one. It shows one of these at a time. -->
<script lang="ts">
  import HandoverDialog from '../field/HandoverDialog.svelte';
  import { w as fieldWord } from '../field/words';
  import FormDialog from '../forms/FormDialog.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { siteName } from '../state/acts';
  import { Requester } from '../state/requester.svelte';
  import { t } from '../words/i18n.svelte';
  import { meetingPath, type Meeting, type MeetingLink } from './contract';
  import type { MeetingDesk } from './host.svelte';
  import IssueDialog from './IssueDialog.svelte';
  import { w } from './words';

  let { desk, meeting, onclose }: { desk: MeetingDesk; meeting: Meeting; onclose: () => void } = $props();
  const path = $derived(`${meetingPath(meeting.id)}/links`);
  let step = $state.raw<{ is: 'list' | 'issue' } | { is: 'share' | 'revoke'; link: MeetingLink }>(
    { is: 'list' },
  );
  const request = new Requester();
  const back = () => (step = { is: 'list' });
  const newest = (link: MeetingLink) => meeting.links.find(({ id }) => id === link.id) ?? link;

  function onissued(link: MeetingLink) {
    step = { is: 'share', link };
    void desk.polled.read();
  }

  async function revoke({ id }: MeetingLink) {
    if (!await request.send(`${path}/${id}`, { method: 'DELETE' })) return;
    await desk.polled.read();
    back();
  }
</script>

{#if step.is === 'share'}
  {@const link = newest(step.link)}
  <HandoverDialog
    {link} path="{path}/{link.id}" url={link.url} texts={link.texts} advice={w('scan')}
    testid="meeting-link" onsent={() => desk.polled.read()} onclose={back}
  >
    {#snippet noAddress()}<p>{w('noAddress')}</p>{/snippet}
  </HandoverDialog>
{:else if step.is === 'revoke'}
  {@const { link } = step}
  <FormDialog
    title="{fieldWord('revoke')} · {link.name}" action={fieldWord('revoke')} {request}
    onsubmit={() => revoke(link)} onclose={back}
  >
    <p>{w('revokeWhat')}</p>
  </FormDialog>
{:else if step.is === 'issue'}<IssueDialog {path} {onissued} onclose={back} />
{:else}
  <Dialog title={w('links')} testid="meeting-links-dialog" wide {onclose}>
    <ul>
      {#each meeting.links as link (link.id)}
        {@const text = link.texts.at(-1)}
        <li class="line" data-testid="meeting-link-{link.id}" data-state={link.state}>
          <span class="grow">
            <b class="text">{link.name}</b>
            <span class="quiet">{fieldWord(link.way)}</span>
            {#if link.state !== 'open'}<span class="tag">{fieldWord(link.state)}</span>
            {:else}
              <span class="tag" class:tone-fault={text && text.outcome !== 'sent'}>
                {w(`sms.${text?.outcome ?? 'none'}`)}
              </span>
            {/if}
          </span>
          {#if link.state === 'open'}
            <button type="button" onclick={() => (step = { is: 'share', link })} data-act="share">
              {fieldWord('share')}<span class="sr"> {link.name}</span>
            </button>
            <button type="button" onclick={() => (step = { is: 'revoke', link })} data-act="revoke">
              {fieldWord('revoke')}<span class="sr"> {link.name}</span>
            </button>
          {/if}
          {#if link.is_undelivered}
            {@const key = link.state === 'open' ? 'issueUndelivered' : 'endUndelivered'}
            <Trouble text={fieldWord(key, { site: siteName(link.served_by) })} />
          {/if}
        </li>
      {:else}<li class="quiet">{w('noLinks')}</li>{/each}
    </ul>
    {#snippet actions()}
      <button type="button" onclick={onclose}>{t('dialog.close')}</button>
      <button
        type="button" class="primary" onclick={() => (step = { is: 'issue' })} data-first
        data-testid="meeting-issue"
      >
        {fieldWord('issue')}
      </button>
    {/snippet}
  </Dialog>
{/if}

<style>
  li.line > .grow {
    flex-basis: 12rem;
  }
</style>
