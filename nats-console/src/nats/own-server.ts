import type { NatsConnection, Status } from '@nats-io/nats-core';

const PONG_MILLIS = 5000;

/** A time in which the server does not respond. Its connection stays open if it is frozen, or the network drops packets. */
export interface Outage {
  since: number;
  isDisconnected: boolean;
}

const silence = () => new Error('The console’s own server does not respond. Check that it runs and can be reached.');

/** Knows whether the server that the page is connected to responds. Every request passes it, so its silence says nothing about other servers. */
export class OwnServer {
  readonly #nc: NatsConnection;
  readonly #listeners = new Set<() => void>();
  #outage: Outage | undefined;
  #recoveredAt = 0;

  constructor(nc: NatsConnection) {
    this.#nc = nc;
  }

  outage = () => this.#outage;

  /** Returns the function that removes the listener. */
  subscribe = (listener: () => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  onStatus = ({ type }: Status) => {
    if (type === 'disconnect') this.#set({ since: this.#outage?.since ?? Date.now(), isDisconnected: true });
    if (type === 'reconnect') this.#set(undefined);
    // The client gives up a silent connection after three pings, and the browser then takes further time to close it.
    if (type === 'ping') this.check().catch(() => {});
  };

  /** Throws unless the server responds now, and has had no outage since `start`. */
  async check(start = Number.POSITIVE_INFINITY): Promise<void> {
    if (this.#outage) throw silence();
    const since = Date.now();
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#set(this.#outage ?? { since, isDisconnected: false });
        reject(silence());
      }, PONG_MILLIS);
      const onPong = () => {
        this.#set(undefined);
        resolve();
      };
      this.#nc
        .rtt()
        .then(onPong, () => reject(silence()))
        .finally(() => clearTimeout(timer));
    });
    if (this.#recoveredAt > start) throw new Error('The console’s own server was away for a moment. Try again.');
  }

  #set(outage: Outage | undefined) {
    if (outage === this.#outage) return;
    if (!outage) this.#recoveredAt = Date.now();
    this.#outage = outage;
    for (const listener of this.#listeners) listener();
  }
}
