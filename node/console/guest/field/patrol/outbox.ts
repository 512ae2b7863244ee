// Delivers reports. Words and files go separately, so that no photograph holds up an alarm.

import { repeat } from '../../kit/repeat';
import { type Access, asJson, request } from '../../kit/request';
import { answered, type Finding, isWaiting, type Report } from './report';
import { type Attachment, dropFile, dropReport, keepReport, listReports, readFile } from './store';

const RETRY_INTERVAL_MS = 5_000;
const WORDS_TIMEOUT_MS = 15_000;
/** A file is given the time that it needs at 8 kbit/s. */
const BYTE_TIMEOUT_MS = 1;
/** How long a report that is done with stays in the list. */
const SHOWN_MS = 24 * 3_600_000;

function newId() {
  const bytes = Array.from(crypto.getRandomValues(new Uint8Array(16)));
  return bytes.map((byte) => byte.toString(16).padStart(2, '0')).join('');
}

export class Outbox {
  private readonly reports = new Map<string, Report>();
  /** The files of reports that the browser would not store. They last as long as the page. */
  private readonly unstored = new Map<string, Map<string, Attachment>>();
  private isLoaded = false;
  private readonly wakeFiles = repeat(
    () => RETRY_INTERVAL_MS,
    () => this.sendFiles(),
  );
  readonly wake = repeat(
    () => RETRY_INTERVAL_MS,
    () => this.sendWords(),
  );

  constructor(
    private readonly access: Access,
    private readonly clockOffsetMs: () => number | null,
    private readonly onChange: () => void,
  ) {}

  /** Oldest first. */
  get all() {
    return [...this.reports.values()].sort((one, other) => one.madeMs - other.madeMs);
  }

  get isWaiting() {
    return this.all.some(isWaiting);
  }

  isStored(report: Report) {
    return !this.unstored.has(report.id);
  }

  async add(finding: Finding, files: Map<string, Attachment>) {
    const report: Report = {
      id: newId(),
      access: this.access,
      madeMs: Date.now(),
      offsetMs: this.clockOffsetMs(),
      finding,
      words: 'waiting',
      files: [...files.keys()],
      filesRefused: 0,
    };
    await keepReport(report, files).catch(() => this.unstored.set(report.id, files));
    this.reports.set(report.id, report);
    this.onChange();
    this.wake();
  }

  private async load() {
    for (const report of await listReports()) {
      if (!isWaiting(report) && Date.now() - report.madeMs > SHOWN_MS) await dropReport(report.id);
      else if (!this.reports.has(report.id)) this.reports.set(report.id, report);
    }
    this.isLoaded = true;
    this.onChange();
  }

  /** Returns whether the answer settles what was sent. */
  private async note(id: string, file: string | null, status: number) {
    const before = this.reports.get(id);
    const report = before && answered(before, file, status);
    if (!report) return false;
    this.reports.set(id, report);
    this.onChange();
    // If this is not stored, the next page sends it again, which changes nothing at the site.
    if (this.isStored(report))
      await keepReport(report)
        .then(async () => {
          if (file !== null && !report.files.includes(file)) await dropFile(id, file);
        })
        .catch(() => {});
    return report.words === 'delivered';
  }

  private async sendWords() {
    if (!this.isLoaded) await this.load().catch(() => {});
    for (const { id, access, madeMs, offsetMs, finding, words } of this.all) {
      if (words !== 'waiting') continue;
      const body = asJson({ ...finding, at_ms: madeMs + (offsetMs ?? this.clockOffsetMs() ?? 0) });
      const asked = { method: 'PUT', timeoutMs: WORDS_TIMEOUT_MS, ...body };
      const { status } = await request(access, `reports/${id}`, asked);
      if (await this.note(id, null, status)) this.wakeFiles();
    }
  }

  private async sendFiles() {
    for (const { id, access, files, words } of this.all) {
      for (const path of words === 'delivered' ? files : []) {
        if (this.all.some((one) => one.words === 'waiting' && one.access.base === access.base))
          break;
        if (!(await this.note(id, path, await this.sendFile(access, id, path)))) break;
      }
    }
  }

  private async sendFile(access: Access, id: string, path: string) {
    const file = this.unstored.get(id)?.get(path) ?? (await readFile(id, path));
    // Another page of this browser has sent it.
    if (!file) return 204;
    const timeoutMs = WORDS_TIMEOUT_MS + file.bytes.byteLength * BYTE_TIMEOUT_MS;
    const asked = { method: 'PUT', type: file.type, body: file.bytes, timeoutMs };
    return (await request(access, `reports/${id}/${path}`, asked)).status;
  }
}
