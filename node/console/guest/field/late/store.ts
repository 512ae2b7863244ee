// Recordings in IndexedDB, a piece each second, so that a page that is killed loses no more.

export interface Recording {
  id: string;
  /** Where it is delivered, and with which link's token. A later page may have another link. */
  base: string;
  token: string;
  /** By the mobile's clock. */
  beganMs: number;
  untilMs: number;
  /** The node's clock minus the mobile's, if that was known when it was made. */
  offsetMs: number | null;
  pieces: number;
  bytes: number;
}

const DATABASE = 'weir-field-recordings';
const OPEN_TIMEOUT_MS = 10_000;

const piecesOf = (id: string) => IDBKeyRange.bound([id, 0], [id, Infinity]);

function open(): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(DATABASE, 1);
    request.onupgradeneeded = () => {
      request.result.createObjectStore('recordings', { keyPath: 'id' });
      request.result.createObjectStore('pieces');
    };
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
    setTimeout(() => reject(new Error('IndexedDB does not open')), OPEN_TIMEOUT_MS);
  });
}

export class RecordingStore {
  private database: Promise<IDBDatabase> | null = null;

  private async transact<T>(
    mode: IDBTransactionMode,
    work: (recordings: IDBObjectStore, pieces: IDBObjectStore) => IDBRequest<T>,
  ): Promise<T> {
    try {
      const database = await (this.database ??= open());
      const all = database.transaction(['recordings', 'pieces'], mode);
      const request = work(all.objectStore('recordings'), all.objectStore('pieces'));
      return await new Promise((resolve, reject) => {
        all.oncomplete = () => resolve(request.result);
        all.onabort = () => reject(all.error);
      });
    } catch (error) {
      // iOS closes the connection of a page in the background.
      this.database?.then((database) => database.close(), () => {});
      this.database = null;
      throw error;
    }
  }

  /** `recording` already counts the piece. It is no Blob, because Safari loses stored ones. */
  async append(recording: Recording, piece: ArrayBuffer): Promise<void> {
    await this.transact('readwrite', (recordings, pieces) => {
      pieces.put(piece, [recording.id, recording.pieces]);
      return recordings.put(recording);
    });
  }

  list(): Promise<Recording[]> {
    return this.transact('readonly', (recordings) => recordings.getAll());
  }

  async file(id: string): Promise<Blob> {
    return new Blob(await this.transact('readonly', (_, pieces) => pieces.getAll(piecesOf(id))));
  }

  async remove(id: string): Promise<void> {
    await this.transact('readwrite', (recordings, pieces) => {
      pieces.delete(piecesOf(id));
      return recordings.delete(id);
    });
  }
}
