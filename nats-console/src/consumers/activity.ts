import type { ConsumerInfo } from '@nats-io/jetstream';

// A server may lose the times of the last delivery and the last ack at a restart, but not the sequences.

export const hasDelivered = ({ delivered }: ConsumerInfo) => delivered.consumer_seq > 0;

/** An ack above the floor shows only in its time, so it may be lost together with that of the last delivery. */
export function mayHaveAcks(info: ConsumerInfo): boolean {
  const { config, ack_floor, delivered } = info;
  return config.ack_policy !== 'none' && (ack_floor.consumer_seq > 0 || (hasDelivered(info) && !delivered.last_active));
}
