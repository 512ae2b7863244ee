// The report that is being written. Android often kills a page while the camera app is open.

import type { Danger } from './report';
import { attachment, type Attachment, keepDraft, readDraft } from './store';

export interface Typed {
  danger: Danger | null;
  section: string;
  chainage: string;
  remark: string;
  isOpen: boolean;
}

interface Files<T> {
  photos: T[];
  voice: T | null;
}

const blobOf = ({ bytes, type }: Attachment) => new Blob([bytes], { type });

/** Words and files are kept apart, so that a key press does not write the photographs again. */
export class Draft {
  private writing: Promise<unknown> = Promise.resolve();

  async read() {
    const [typed, files] = await Promise.all([
      readDraft<Typed>('words'),
      readDraft<Files<Attachment>>('files'),
    ]);
    const photos = files?.photos.map(blobOf) ?? [];
    return { typed, photos, voice: files?.voice ? blobOf(files.voice) : null };
  }

  keepWords(typed: Typed) {
    this.write(() => keepDraft('words', typed));
  }

  keepFiles({ photos, voice }: Files<Blob>) {
    this.write(async () =>
      keepDraft('files', {
        photos: await Promise.all(photos.map(attachment)),
        voice: voice && (await attachment(voice)),
      }),
    );
  }

  drop() {
    this.write(() => Promise.all([keepDraft('words', null), keepDraft('files', null)]));
  }

  /** In their order. The form also works in a browser that stores nothing. */
  private write(work: () => Promise<unknown>) {
    this.writing = this.writing.then(work).catch(() => {});
  }
}
