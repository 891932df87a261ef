import type { MessageRow } from '../streams/messages/stored';

/** A message that a consumer has not finished. */
export interface Pending {
  seq: number;
  state: 'delivered' | 'queued' | 'delayed' | 'deferred' | 'held' | 'exhausted';
  deliveries: number;
  last_active?: string;
  due?: string;
  /** Undefined if the stream no longer has it, or the user may not read it. */
  message?: MessageRow;
}

export interface PendingPage {
  total: number;
  messages: Pending[];
  next?: number;
}
