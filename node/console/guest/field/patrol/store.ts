// Reports in IndexedDB. Files are kept as bytes, because Safari loses blobs.

import { within } from '../../kit/obstacle';
import type { Report } from './report';

const STORE_TIMEOUT_MS = 10_000;

export interface Attachment {
  type: string;
  bytes: ArrayBuffer;
}

export async function attachment(blob: Blob): Promise<Attachment> {
  return { type: blob.type, bytes: await new Response(blob).arrayBuffer() };
}

/** A connection may not survive a time in the background, so each use has its own. */
function transact<T>(
  work: (reports: IDBObjectStore, files: IDBObjectStore) => IDBRequest<T>,
): Promise<T> {
  return within(
    STORE_TIMEOUT_MS,
    'unsupported',
    new Promise((resolve, reject) => {
      const opening = indexedDB.open('weir-patrol', 1);
      opening.onerror = () => reject(opening.error);
      opening.onupgradeneeded = () => {
        opening.result.createObjectStore('reports', { keyPath: 'id' });
        opening.result.createObjectStore('files');
      };
      opening.onsuccess = () => {
        try {
          const all = opening.result.transaction(['reports', 'files'], 'readwrite');
          const asked = work(all.objectStore('reports'), all.objectStore('files'));
          all.oncomplete = () => resolve(asked.result);
          all.onabort = () => reject(all.error);
        } catch (error) {
          reject(error);
        }
        opening.result.close();
      };
    }),
  );
}

export const listReports = () => transact<Report[]>((reports) => reports.getAll());

export const readFile = (id: string, path: string) =>
  transact<Attachment | undefined>((_, files) => files.get([id, path]));

export const keepReport = (report: Report, added = new Map<string, Attachment>()) =>
  transact((reports, files) => {
    added.forEach((file, path) => files.put(file, [report.id, path]));
    return reports.put(report);
  });

export const dropFile = (id: string, path: string) =>
  transact((_, files) => files.delete([id, path]));

export const dropReport = (id: string) =>
  transact((reports, files) => {
    files.delete(IDBKeyRange.bound([id], [id, []]));
    return reports.delete(id);
  });

type DraftPart = 'words' | 'files';

export const readDraft = <T>(part: DraftPart) =>
  transact<T | undefined>((_, files) => files.get(['draft', part]));

/** `null` drops the part. */
export const keepDraft = (part: DraftPart, value: object | null) =>
  value
    ? transact((_, files) => files.put(value, ['draft', part]))
    : transact((_, files) => files.delete(['draft', part]));
