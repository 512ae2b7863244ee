// Keeps the screen on, where the browser can. Behind a dark screen a page films nothing.

export class ScreenLock {
  private lock: WakeLockSentinel | null = null;
  private isAsking = false;

  get isHeld() {
    return this.lock !== null && !this.lock.released;
  }

  /** The phone takes the lock away from a hidden page, so this is called again and again. */
  follow(isWanted: boolean) {
    if (!isWanted) {
      this.lock?.release().catch(() => {});
      this.lock = null;
    } else if (navigator.wakeLock && !this.isHeld && !this.isAsking && !document.hidden) {
      this.isAsking = true;
      void navigator.wakeLock
        .request('screen')
        .catch(() => null)
        .then((lock) => {
          [this.lock, this.isAsking] = [lock, false];
        });
    }
  }
}
