// A report's photographs, scaled down to what a weak signal can carry.

import { say } from '../../kit/language';
import { within } from '../../kit/obstacle';
import { element } from '../../kit/page';
import { button } from '../parts';
import { HEAD_BYTES, isHeif, turnOf, UPRIGHT } from './photo-file';

const PHOTOS_MAX = 6;
const SIDE_MAX_PX = 1_600;
const QUALITY = 0.8;
const DECODE_TIMEOUT_MS = 20_000;
const UNREADABLE = ['这张照片打不开，请重拍。', 'This picture cannot be read. Take it again.'] as const;
const HEIF = [
  '浏览器打不开 HEIF 照片。请在相机设置中关闭“HEIF”或“高效格式”，或先开始回传再拍照。',
  'This browser cannot read HEIF. Switch it off in the camera’s settings, or photograph while you send.',
] as const;

class HeifError extends Error {}

function scaled(
  source: CanvasImageSource, width: number, height: number, [a, b, c, d] = UPRIGHT,
): Promise<Blob> {
  const scale = Math.min(SIDE_MAX_PX / Math.max(width, height), 1);
  const canvas = element('canvas');
  const [wide, high] = [Math.round(width * scale), Math.round(height * scale)];
  [canvas.width, canvas.height] = a === 0 ? [high, wide] : [wide, high];
  const pen = canvas.getContext('2d');
  pen?.setTransform(a, b, c, d, canvas.width / 2, canvas.height / 2);
  pen?.drawImage(source, -wide / 2, -high / 2, wide, high);
  return new Promise((resolve, reject) => {
    canvas.toBlob(
      (jpeg) => (jpeg ? resolve(jpeg) : reject(new Error('no picture'))),
      'image/jpeg',
      QUALITY,
    );
  });
}

async function fromFile(file: File): Promise<Blob> {
  const head = await new Response(file.slice(0, HEAD_BYTES)).arrayBuffer();
  // Before Chromium 81 and Safari 13.1 a picture is drawn as it is stored.
  const turn = CSS.supports('image-orientation', 'from-image') ? UPRIGHT : turnOf(head);
  const image = element('img', { src: URL.createObjectURL(file) });
  try {
    await new Promise((resolve, reject) =>
      Object.assign(image, { onload: resolve, onerror: reject }),
    );
    return await scaled(image, image.naturalWidth, image.naturalHeight, turn);
  } catch (error) {
    throw isHeif(head) ? new HeifError() : error;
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
    const made = within(DECODE_TIMEOUT_MS, 'unsupported', making).catch((error) => (
      say(error instanceof HeifError ? HEIF : UNREADABLE)
    ));
    this.adding = this.adding
      .then(() => made)
      .then((jpeg) => {
        if (typeof jpeg === 'string') return this.complain(jpeg);
        this.complain('');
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
