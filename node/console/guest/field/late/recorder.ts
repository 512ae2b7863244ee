// Records a stream as a row of short files that overlap. Each has its own header and key frame, so
// it can be delivered, dropped or damaged without the others.

/** Chromium's Matroska comes each second, and its MP4 only with each key frame. */
const TYPES = [
  'video/webm;codecs=h264,opus',
  'video/mp4;codecs=avc1.42E01F,mp4a.40.2',
  'video/webm;codecs=vp8,opus',
  'video/webm;codecs=vp8',
  'video/mp4',
];
const PIECE_INTERVAL_MS = 1_000;
const FILE_DURATION_MS = 10_000;
/** An encoder takes some time to start. */
const OVERLAP_MS = 1_000;
/** For a browser that ignores the bit rate. */
const FILE_MAX_BYTES = 3 << 20;
const OPTIONS = {
  videoBitsPerSecond: 600_000,
  audioBitsPerSecond: 32_000,
  videoKeyFrameIntervalDuration: 2_000,
};

export interface FileSink {
  add(piece: Blob): void;
  end(): void;
}

interface OpenFile {
  recorder: MediaRecorder;
  beganMs: number;
  bytes: number;
}

function supportedTypes(): string[] {
  if (typeof MediaRecorder === 'undefined') return [];
  return TYPES.filter((type) => MediaRecorder.isTypeSupported(type));
}

function finish({ recorder }: OpenFile) {
  if (recorder.state !== 'inactive') recorder.stop();
}

export class RollingRecorder {
  private readonly types = supportedTypes();
  private readonly timer = setInterval(() => this.roll(), PIECE_INTERVAL_MS / 4);
  private current: OpenFile | null = null;

  constructor(
    private readonly stream: MediaStream,
    private readonly newSink: () => FileSink,
    private readonly onUnsupported: () => void,
  ) {
    this.roll();
  }

  stop() {
    clearInterval(this.timer);
    if (this.current) finish(this.current);
    this.current = null;
  }

  private roll() {
    const old = this.current;
    if (old) {
      const ageMs = performance.now() - old.beganMs;
      const isOver = old.recorder.state === 'inactive' || old.bytes > FILE_MAX_BYTES;
      if (ageMs < (isOver ? PIECE_INTERVAL_MS : FILE_DURATION_MS)) return;
      setTimeout(() => finish(old), OVERLAP_MS);
    }
    const hasPicture = this.stream.getVideoTracks().some((track) => track.readyState === 'live');
    this.current = hasPicture ? this.begin() : null;
  }

  private begin(): OpenFile | null {
    const [mimeType] = this.types;
    if (mimeType === undefined) {
      this.stop();
      this.onUnsupported();
      return null;
    }
    const giveUpType = () => this.types[0] === mimeType && this.types.shift();
    try {
      const recorder = new MediaRecorder(this.stream, { ...OPTIONS, mimeType });
      recorder.start(PIECE_INTERVAL_MS);
      const [file, sink] = [{ recorder, beganMs: performance.now(), bytes: 0 }, this.newSink()];
      recorder.ondataavailable = ({ data }) => {
        file.bytes += data.size;
        if (data.size > 0) sink.add(data);
      };
      recorder.onstop = () => sink.end();
      // A mobile may name a codec for which it has no encoder left.
      recorder.onerror = () => file.bytes === 0 && giveUpType();
      return file;
    } catch {
      giveUpType();
      return this.begin();
    }
  }
}
