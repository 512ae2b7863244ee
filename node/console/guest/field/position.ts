// Where the mobile is. It is followed only while the unit sends or writes a report.

import type { Reason } from '../kit/obstacle';
import { type Access, asJson, request } from '../kit/request';

const SEND_INTERVAL_MS = 5_000;
const SEND_TIMEOUT_MS = 10_000;
/** Some phones tell nothing while they stand still, so they are asked again. */
const REFRESH_DELAY_MS = 20_000;
/** An older fix is not where a report is made. */
const FIX_AGE_MAX_MS = 120_000;

export interface Place {
  lat: number;
  lon: number;
  accuracy_m: number;
}

export class Position {
  obstacle: Reason | null = null;
  private fix: { place: Place; atMs: number } | null = null;
  private sentFix: unknown = null;
  /** By `performance.now()`. */
  private sentMs = -Infinity;
  private watch: { id: number; heardMs: number } | null = null;

  constructor(
    private readonly access: Access,
    private readonly onChange: () => void,
  ) {}

  get place(): Place | null {
    return this.fix && Date.now() - this.fix.atMs < FIX_AGE_MAX_MS ? this.fix.place : null;
  }

  follow(isWanted: boolean) {
    const { geolocation } = navigator;
    if (!geolocation) return void (this.obstacle = 'unsupported');
    const isSilent = this.watch && performance.now() - this.watch.heardMs > REFRESH_DELAY_MS;
    // A new watch would ask for the permission again, or restart the search for a first fix.
    if (this.watch && (!isWanted || (isSilent && this.place && !this.obstacle))) {
      geolocation.clearWatch(this.watch.id);
      this.watch = null;
    }
    if (!isWanted || this.watch) return;
    const id = geolocation.watchPosition(
      ({ coords }) => this.take(coords),
      (error) => {
        this.obstacle = error.code === error.PERMISSION_DENIED ? 'denied' : 'noFix';
        this.onChange();
      },
      { enableHighAccuracy: true, maximumAge: SEND_INTERVAL_MS },
    );
    this.watch = { id, heardMs: performance.now() };
  }

  /** `offsetMs`: the node's clock minus `Date.now()`. */
  async send(offsetMs: number) {
    const { fix } = this;
    if (!fix || fix === this.sentFix || performance.now() - this.sentMs < SEND_INTERVAL_MS) return;
    this.sentMs = performance.now();
    const body = asJson({ ...fix.place, at_ms: fix.atMs + offsetMs });
    const asked = { method: 'POST', timeoutMs: SEND_TIMEOUT_MS, ...body };
    if ((await request(this.access, 'position', asked)).status === 204) this.sentFix = fix;
  }

  private take({ latitude, longitude, accuracy }: GeolocationCoordinates) {
    const place = { lat: latitude, lon: longitude, accuracy_m: Math.ceil(accuracy) };
    [this.fix, this.obstacle] = [{ place, atMs: Date.now() }, null];
    if (this.watch) this.watch.heardMs = performance.now();
    this.onChange();
  }
}
