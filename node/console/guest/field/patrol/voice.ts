// A report's voice note: one press begins it, and the next ends it.

import { capture, release } from '../../kit/devices';
import { say } from '../../kit/language';
import { adviceFor, Obstacle, reasonOf, within } from '../../kit/obstacle';
import { element, write } from '../../kit/page';
import { button } from '../parts';

const LENGTH_MAX_S = 120;
const BITS_PER_S = 32_000;
const END_TIMEOUT_MS = 5_000;
const LABEL = ['录音', 'Voice note'] as const;

export class VoiceNote {
  readonly button = button('voice', say(LABEL), () => this.press());
  private readonly player = element('audio', { controls: '' });
  readonly row = element(
    'div',
    { class: 'voice', hidden: '' },
    this.player,
    button('voice-remove', say(['删除', 'Remove']), () => this.clear()),
  );
  note: Blob | null = null;
  private recorder: MediaRecorder | null = null;
  private recording: Promise<void> | null = null;
  private isWanted = false;

  /** `microphone`: that of the live picture. An iPhone silences it if it is opened twice. */
  constructor(
    private readonly microphone: () => MediaStreamTrack | null,
    private readonly complain: (text: string) => void,
    private readonly onChange: () => void,
  ) {}

  /** Ends a note that is still being spoken. */
  async finish() {
    this.isWanted = false;
    if (!this.recorder) return this.note;
    if (this.recorder.state === 'recording') this.recorder.stop();
    await within(END_TIMEOUT_MS, 'occupied', Promise.resolve(this.recording)).catch(() => {});
    return this.note;
  }

  clear() {
    this.set(null);
  }

  set(note: Blob | null) {
    URL.revokeObjectURL(this.player.src);
    this.player.pause();
    [this.note, this.row.hidden] = [note, !note];
    if (note) this.player.src = URL.createObjectURL(note);
    this.onChange();
  }

  private press() {
    if (this.recording) return void this.finish();
    this.isWanted = true;
    this.recording = this.record()
      .catch((error) =>
        this.complain(say(['录音：', 'Voice note: ']) + say(adviceFor(reasonOf(error)))),
      )
      .then(() => {
        [this.recorder, this.recording, this.button.className] = [null, null, 'quiet'];
        write(this.button, say(LABEL));
      });
  }

  private async record() {
    if (!window.MediaRecorder) throw new Obstacle('unsupported');
    const shared = this.microphone();
    const stream = shared ? new MediaStream([shared]) : await capture({ audio: true });
    try {
      if (!this.isWanted) return;
      const note = await this.listen(new MediaRecorder(stream, { audioBitsPerSecond: BITS_PER_S }));
      if (note.size === 0) throw new Obstacle('occupied');
      this.set(note);
    } finally {
      if (!shared) release(stream);
    }
  }

  private async listen(recorder: MediaRecorder) {
    const [pieces, began] = [[] as Blob[], performance.now()];
    recorder.ondataavailable = ({ data }) => pieces.push(data);
    recorder.start();
    [this.recorder, this.button.className] = [recorder, 'stop'];
    const count = () => {
      const seconds = Math.round((performance.now() - began) / 1_000);
      write(this.button, say([`结束 ${seconds} 秒`, `End, ${seconds} s`]));
      if (seconds >= LENGTH_MAX_S) void this.finish();
    };
    count();
    const counting = setInterval(count, 1_000);
    await new Promise((resolve) => recorder.addEventListener('stop', resolve));
    clearInterval(counting);
    return new Blob(pieces, { type: pieces[0]?.type });
  }
}
