// A report's photographs, scaled down to what a weak signal can carry.

import { say } from '../../kit/language';
import { within } from '../../kit/obstacle';
import { element } from '../../kit/page';
import { button } from '../parts';

const PHOTOS_MAX = 6;
const SIDE_MAX_PX = 1_600;
const QUALITY = 0.8;
const DECODE_TIMEOUT_MS = 20_000;

function scaled(source: CanvasImageSource, width: number, height: number): Promise<Blob> {
  const scale = Math.min(SIDE_MAX_PX / Math.max(width, height), 1);
  const canvas = element('canvas');
  [canvas.width, canvas.height] = [Math.round(width * scale), Math.round(height * scale)];
  canvas.getContext('2d')?.drawImage(source, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve, reject) => {
    canvas.toBlob(
      (jpeg) => (jpeg ? resolve(jpeg) : reject(new Error('no picture'))),
      'image/jpeg',
      QUALITY,
    );
  });
}

async function fromFile(file: File): Promise<Blob> {
  const image = element('img', { src: URL.createObjectURL(file) });
  try {
    await new Promise((resolve, reject) =>
      Object.assign(image, { onload: resolve, onerror: reject }),
    );
    return await scaled(image, image.naturalWidth, image.naturalHeight);
  } finally {
    URL.revokeObjectURL(image.src);
  }
}

export class Photos {
  readonly list = element('div', { class: 'photos' });
  readonly button = button('photo', say(['拍照', 'Photograph']), () => this.take());
  readonly input = element('input', {
    type: 'file',
    accept: 'image/*',
    capture: 'environment',
    hidden: '',
    'data-testid': 'field-photo-file',
  });
  private readonly taken = new Map<HTMLElement, Blob>();
  private adding = Promise.resolve();

  constructor(
    private readonly video: HTMLVideoElement,
    private readonly complain: (text: string) => void,
    private readonly onChange: () => void,
  ) {
    this.input.addEventListener('change', () => {
      const file = this.input.files?.[0];
      if (file) this.add(fromFile(file));
      this.input.value = '';
    });
  }

  /** Waits for a photograph that is still being scaled. */
  async all() {
    await this.adding;
    return this.ready;
  }

  get ready() {
    return [...this.taken.values()];
  }

  clear() {
    for (const item of [...this.taken.keys()]) this.remove(item);
  }

  /** The phone's camera app would interrupt the live picture, so a frame of that is taken. */
  private take() {
    const { video } = this;
    if (video.srcObject && video.videoWidth > 0)
      this.add(scaled(video, video.videoWidth, video.videoHeight));
    else this.input.click();
  }

  add(making: Promise<Blob>) {
    const made = within(DECODE_TIMEOUT_MS, 'unsupported', making).catch(() => null);
    this.adding = this.adding
      .then(() => made)
      .then((jpeg) => {
        if (!jpeg)
          return this.complain(
            say(['这张照片打不开，请重拍。', 'This picture cannot be read. Take it again.']),
          );
        if (this.taken.size >= PHOTOS_MAX) return;
        const image = element('img', {
          src: URL.createObjectURL(jpeg),
          alt: say(['照片', 'Photograph']),
        });
        const item: HTMLElement = element(
          'div',
          {},
          image,
          button('photo-remove', say(['删除', 'Remove']), () => this.remove(item)),
        );
        this.taken.set(item, jpeg);
        this.list.append(item);
        this.button.disabled = this.taken.size >= PHOTOS_MAX;
        this.onChange();
      });
  }

  private remove(item: HTMLElement) {
    URL.revokeObjectURL(item.querySelector('img')?.src ?? '');
    item.remove();
    this.taken.delete(item);
    this.button.disabled = false;
    this.onChange();
  }
}
