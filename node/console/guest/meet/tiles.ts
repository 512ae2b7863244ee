// The pictures: one large, and beside it the person's own and everybody else's.

import { say } from '../kit/language';
import { element, write } from '../kit/page';
import { play } from '../seat/play';
import type { SeatView, Tile } from '../seat/view';
import { sign } from './keys';
import { CAMERA, WORDS } from './words';

const mark = (name: 'microphone' | 'pin', label: string) => (
  element('span', { class: name, role: 'img', 'aria-label': label }, sign(name))
);

class TileBox {
  private readonly video = element('video', { 'aria-hidden': 'true' });
  private readonly image = element('img', { alt: '' });
  private readonly name = element('span', { class: 'name' });
  private readonly note = element('span', { class: 'note' });
  private readonly muted = mark('microphone', say(WORDS.muted));
  private readonly pinned = mark('pin', say(WORDS.pinned));
  readonly root: HTMLElement;

  constructor(testId: string) {
    const caption = element('figcaption', {}, this.muted, this.pinned, this.name);
    const parts = [this.video, this.image, this.note, caption];
    this.root = element('figure', { class: 'tile', 'data-testid': testId }, ...parts);
  }

  show(tile: Tile) {
    const how = tile.stream ? 'moving' : tile.still ? 'still' : 'sound';
    const { who, kind, slot, isLarge: large, isSpeaking: speaking } = tile;
    const marks = { who: who ?? '', slot: slot ?? '', kind, large, how, speaking };
    Object.assign(this.root.dataset, marks);
    play(this.video, tile.stream);
    if (tile.still && this.image.src !== tile.still) this.image.src = tile.still;
    [this.video.hidden, this.image.hidden] = [!tile.stream, !tile.still];
    this.note.hidden = !tile.note;
    [this.muted.hidden, this.pinned.hidden] = [!tile.isMuted, !tile.isPinned];
    write(this.name, kind === 'screen' ? `${tile.name} · ${say(WORDS.screen)}` : tile.name);
    write(this.note, tile.note ? say(tile.note) : '');
  }

  remove() {
    play(this.video, null);
    this.root.remove();
  }
}

function ownTile({ state, own, camera, microphone, sound }: SeatView): Tile {
  const who = state?.who ?? null;
  return {
    key: 'own', isLarge: false, slot: null, kind: 'person', who, name: say(WORDS.me),
    stream: own, still: null, note: own ? null : CAMERA[camera],
    isSpeaking: who !== null && Boolean(state?.speaking.includes(who)),
    isMuted: sound === 'telephone' ? Boolean(state?.is_muted) : microphone !== 'on',
    isPinned: who !== null && state?.pinned === who,
  };
}

export class Tiles {
  private readonly own = new TileBox('meet-own');
  private readonly boxes = new Map<string, TileBox>();
  private readonly large = element('div', { class: 'large' });
  private readonly small = element('div', { class: 'small', tabindex: '0' }, this.own.root);
  readonly root = element('div', { class: 'tiles' }, this.large, this.small);

  show(view: SeatView) {
    const { tiles } = view;
    for (const [key, box] of this.boxes) {
      if (tiles.some((tile) => tile.key === key)) continue;
      box.remove();
      this.boxes.delete(key);
    }
    let last: Element = this.own.root;
    for (const tile of tiles) {
      const box = this.boxes.get(tile.key) ?? new TileBox('meet-tile');
      this.boxes.set(tile.key, box);
      // A video that is moved in the page stops, so one that is in its place is left there.
      if (tile.isLarge && !box.root.parentNode) this.large.append(box.root);
      if (!tile.isLarge && last.nextElementSibling !== box.root) last.after(box.root);
      if (!tile.isLarge) last = box.root;
      box.show(tile);
    }
    this.own.show(ownTile(view));
    const facing = view.own?.getVideoTracks()[0]?.getSettings().facingMode;
    this.own.root.classList.toggle('mirrored', facing !== 'environment');
    this.large.hidden = !tiles[0]?.isLarge;
    const without = tiles.length === 0 ? 'alone' : 'even';
    this.root.dataset.layout = this.large.hidden ? without : 'speaker';
  }
}
