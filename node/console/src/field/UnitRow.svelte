<!-- One link: its unit's picture while that sends, its state, and what can be done with it. -->
<script lang="ts">
  import type { Camera } from '../contract';
  import { footageLink } from '../footage/contract';
  import FormDialog from '../forms/FormDialog.svelte';
  import CameraPicture from '../panels/CameraPicture.svelte';
  import { actorName, siteName } from '../state/acts';
  import { clock } from '../state/clock.svelte';
  import { live } from '../state/live.svelte';
  import { Requester } from '../state/requester.svelte';
  import { session } from '../state/session.svelte';
  import { t } from '../words/i18n.svelte';
  import { toTheMinute } from '../words/time';
  import { LINKS_PATH, type FieldLink } from './contract';
  import TalkButton from './TalkButton.svelte';
  import UnitFacts from './UnitFacts.svelte';
  import { fieldUnits } from './units.svelte';
  import { w } from './words';

  interface Props {
    link: FieldLink;
    camera: Camera | undefined;
    onwatch: () => void;
    onshare: () => void;
  }

  let { link, camera, onwatch, onshare }: Props = $props();
  let revoking = $state.raw<Requester | null>(null);
  const isOpen = $derived(link.state === 'open');
  const at = (ms: number) => toTheMinute(ms, clock.node);
  const signed = (word: 'issuedBy' | 'revokedBy', by: FieldLink['issued']) => (
    w(word, { who: actorName(by), at: at(by.at_ms) })
  );
  const about = $derived.by(() => {
    const holder = link.person && live.person(link.person)?.name;
    return [
      holder !== link.name && holder, siteName(link.site), w(link.way),
      signed('issuedBy', link.issued),
      link.revoked ? signed('revokedBy', link.revoked) : w('until', { at: at(link.expires_ms) }),
    ].filter(Boolean).join(' · ');
  });

  async function revoke() {
    if (!await revoking?.send(`${LINKS_PATH}/${link.id}`, { method: 'DELETE' })) return;
    revoking = null;
    await fieldUnits.polled.read();
  }
</script>

{#snippet named(words: string)}{words}<span class="sr"> {link.name}</span>{/snippet}

<li data-field-link={link.id}>
  {#if camera && fieldUnits.standing(link) === 'sending'}
    <div class="tile">
      <CameraPicture {camera} />
      <button
        type="button" onclick={onwatch} aria-label={t('pictures.enlarge', { camera: link.name })}
        data-act="enlarge"
      ></button>
    </div>
  {/if}
  <div class="about">
    <b>{link.name}</b>
    <UnitFacts {link} />
    <p class="quiet num">{about}</p>
  </div>
  <div class="row keys">
    {#if link.live?.position}
      <a href="#/map/field/{link.id}" data-act="map">{@render named(w('onMap'))}</a>
    {/if}
    {#if link.began_ms || !isOpen || link.live?.seen_age_ms != null}
      <a href={footageLink(link.source)} data-act="footage">{@render named(w('footage'))}</a>
    {/if}
    {#if isOpen && !session.isViewer}
      <TalkButton link={link.id} name={link.name} />
      <button type="button" onclick={onshare} data-act="share">{@render named(w('share'))}</button>
    {/if}
    {#if (isOpen || link.state === 'unconfirmed') && !session.isViewer}
      <button type="button" onclick={() => (revoking = new Requester())} data-act="revoke">
        {@render named(w('revoke'))}
      </button>
    {/if}
  </div>
  {#if revoking}
    <FormDialog
      title="{w('revoke')} · {link.name}" action={w('revoke')} request={revoking}
      onsubmit={revoke} onclose={() => (revoking = null)}
    >
      <p>{w('revokeWhat')}</p>
    </FormDialog>
  {/if}
</li>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.5rem var(--pad);
    padding: 0.55rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  .tile {
    position: relative;
    width: min(17rem, 100%);
  }

  .tile button {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    border-color: transparent;
    background: none;
  }

  .about {
    display: grid;
    flex: 1 1 18rem;
    gap: 0.2rem;
    overflow-wrap: anywhere;
  }

  .keys {
    justify-content: end;
    max-width: 34rem;
  }
</style>
