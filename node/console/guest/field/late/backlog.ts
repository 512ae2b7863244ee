// What the mobile has recorded and the node may lack. The page records all the time, because it
// learns too late that coverage is lost. A recording is deleted once the node has its time.

import { deliver } from './delivery';
import { type FileSink, RollingRecorder } from './recorder';
import { type Recording, RecordingStore } from './store';

const PASS_INTERVAL_MS = 2_000;
/** By then the node has written what was sent live. */
const SETTLE_DELAY_MS = 3_000;
/** A recording that is still here so long after its end was not sent live. */
const OVERDUE_DELAY_MS = 10_000;
const RETRY_DELAY_MIN_MS = 10_000;
const RETRY_DELAY_MAX_MS = 600_000;
/** More than three hours. */
const STORED_MAX_BYTES = 1 << 30;

export interface BacklogState {
  /** Recorded, and not known to be at the node. It is 0 while the live picture gets through. */
  waitingMs: number;
  isUploading: boolean;
  /** Refused by the node as damaged. */
  lostMs: number;
  fault: 'unsupported' | 'full' | null;
}

export interface BacklogOptions {
  token: string;
  /** The node's clock minus `Date.now()`. */
  clockOffsetMs: () => number | null;
  isLive: () => boolean;
  /** What was recorded with a revoked link waits for nothing. */
  isRevoked: () => boolean;
  onChange: (state: BacklogState) => void;
}

const rest = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
/** The mobile's clock may have been set back. */
const ageMs = (recording: Recording) => Math.abs(Date.now() - recording.untilMs);

export class Backlog {
  private readonly store = new RecordingStore();
  private readonly growing = new Set<string>();
  /** When to try again, by `performance.now()`. */
  private readonly postponed = new Map<string, { dueMs: number; delayMs: number }>();
  private kept = new Map<string, Recording>();
  private recorder: RollingRecorder | null = null;
  private state: BacklogState = { waitingMs: 0, isUploading: false, lostMs: 0, fault: null };
  private uploading: string | null = null;
  private endRest = () => {};

  constructor(private readonly options: BacklogOptions) {
    void this.deliverForEver();
  }

  record(stream: MediaStream) {
    this.stop();
    const onUnsupported = () => this.tell({ fault: 'unsupported' });
    this.recorder = new RollingRecorder(stream, () => this.newSink(), onUnsupported);
  }

  stop() {
    this.recorder?.stop();
    this.recorder = null;
  }

  /** Coverage is back, or the link has ended. */
  wake() {
    this.tell();
    this.endRest();
  }

  private tell(change: Partial<BacklogState> = {}) {
    const [isLive, isUploading] = [this.options.isLive(), this.uploading !== null];
    const all = [...this.kept.values()].sort((one, other) => one.beganMs - other.beganMs);
    let [waitingMs, countedUntilMs] = [0, 0];
    for (const one of all) {
      if (one.token === this.options.token && this.options.isRevoked()) continue;
      if (isLive && one.id !== this.uploading && ageMs(one) < OVERDUE_DELAY_MS) continue;
      waitingMs += Math.max(one.untilMs - Math.max(one.beganMs, countedUntilMs), 1);
      countedUntilMs = Math.max(countedUntilMs, one.untilMs);
    }
    const state = { ...this.state, ...change, waitingMs, isUploading };
    if (JSON.stringify(state) === JSON.stringify(this.state)) return;
    this.state = state;
    this.options.onChange(state);
  }

  private newSink(): FileSink {
    const [beganMs, beganTick] = [Date.now(), performance.now()];
    const id = `${beganMs}-${Math.random().toString(36).slice(2)}`;
    const { token, clockOffsetMs } = this.options;
    const [base, offsetMs] = [new URL('field/', location.href).href, clockOffsetMs()];
    const empty = { id, base, token, beganMs, untilMs: beganMs, offsetMs, pieces: 0, bytes: 0 };
    // Pieces are stored in their order, and none after one that could not be.
    let stored: Promise<Recording | null> = Promise.resolve(empty);
    this.growing.add(id);
    return {
      add: (piece) => {
        const untilMs = beganMs + Math.round(performance.now() - beganTick);
        stored = stored.then((before) => before && this.keep({ ...before, untilMs }, piece));
      },
      end: () => void stored.then(() => this.growing.delete(id)),
    };
  }

  private async keep(before: Recording, piece: Blob): Promise<Recording | null> {
    const recording = { ...before, pieces: before.pieces + 1, bytes: before.bytes + piece.size };
    if ([...this.kept.values()].reduce((sum, one) => sum + one.bytes, 0) > STORED_MAX_BYTES) {
      this.tell({ fault: 'full' });
      return null;
    }
    try {
      await this.store.append(recording, await new Response(piece).arrayBuffer());
    } catch (error) {
      const isFull = error instanceof DOMException && error.name === 'QuotaExceededError';
      this.tell({ fault: isFull ? 'full' : 'unsupported' });
      return null;
    }
    this.kept.set(recording.id, recording);
    this.tell({ fault: null });
    return recording;
  }

  private async deliverForEver() {
    for (;;) {
      // A store that fails is reported when something is to be kept in it.
      await this.pass().catch(() => {});
      await new Promise<void>((resolve) => {
        this.endRest = resolve;
        setTimeout(resolve, PASS_INTERVAL_MS);
      });
    }
  }

  private async pass() {
    const all = (await this.store.list()).sort((one, other) => one.beganMs - other.beganMs);
    this.kept = new Map(all.map((one) => [one.id, one]));
    this.tell();
    const due = all.filter((one) => (
      !this.growing.has(one.id) && ageMs(one) > SETTLE_DELAY_MS
        && (this.postponed.get(one.id)?.dueMs ?? 0) <= performance.now()
    ));
    const unreachable = new Set<string>();
    for (const recording of due) {
      if (unreachable.has(recording.base)) continue;
      if (!(await this.settle(recording))) unreachable.add(recording.base);
    }
  }

  /** Each attempt may cost the whole file, of a data plan that somebody pays for. */
  private postpone(id: string) {
    const doubledMs = 2 * (this.postponed.get(id)?.delayMs ?? 0);
    const delayMs = Math.min(doubledMs || RETRY_DELAY_MIN_MS, RETRY_DELAY_MAX_MS);
    this.postponed.set(id, { dueMs: performance.now() + delayMs, delayMs });
  }

  /** Returns whether the next recording for the same site is worth trying now. */
  private async settle(recording: Recording): Promise<boolean> {
    const { id } = recording;
    const { clockOffsetMs, isLive } = this.options;
    const onUpload = () => {
      this.uploading = id;
      this.tell();
    };
    const file = () => this.store.file(id);
    const outcome = await deliver(recording, { file, clockOffsetMs, isLive, onUpload, rest });
    const isOver = outcome !== 'offline' && outcome !== 'postponed';
    this.uploading = null;
    if (outcome === 'postponed') this.postpone(id);
    if (isOver) {
      await this.store.remove(id);
      this.kept.delete(id);
      this.postponed.delete(id);
    }
    const lostMs = outcome === 'damaged' ? recording.untilMs - recording.beganMs : 0;
    this.tell({ lostMs: this.state.lostMs + lostMs });
    return isOver;
  }
}
