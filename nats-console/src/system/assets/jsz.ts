import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import type { Answer } from '../api';

export interface Jsz {
  disabled?: boolean;
  storage: number;
  streams: number;
  streams_leader?: number;
  consumers: number;
  consumers_leader?: number;
  messages: number;
  disk?: { free_bytes: number };
  problems?: { account?: string; stream?: string; error: string; detail?: string }[];
  operations?: Operation[];
  account_details?: AccountDetail[];
}

/** Work that outlives a request. Account and stream are empty unless it is about one stream; ages are in nanoseconds. */
export interface Operation {
  kind: string;
  account: string;
  stream: string;
  state: string;
  age: number;
  state_age: number;
  waits_for: string;
  last_error: string;
}

export interface AccountDetail {
  id: string;
  name: string;
  memory: number;
  storage: number;
  /** The limits of the account. */
  reserved_memory: number;
  reserved_storage: number;
  stream_detail?: (StreamInfo & { consumer_detail?: ConsumerInfo[] })[];
  /** Missing if the server has ignored the options that select streams. */
  selection?: { total: number; dead_letter_subjects?: string[] };
}

export interface StreamReport {
  /** Missing for the user's own account. */
  account?: { id: string; name: string };
  info: StreamInfo;
  consumers: ConsumerInfo[];
}

/** Each stream once, as its leader reports it. A follower knows neither backlogs nor lag, so its report has no leader and no consumers. */
export function streamsOf(answers: Answer<Jsz>[]): StreamReport[] {
  const reports = new Map<string, StreamReport>();
  for (const { server, data } of answers) {
    for (const { id, name, stream_detail = [] } of data.account_details ?? []) {
      for (const { consumer_detail = [], ...info } of stream_detail) {
        // The same name may exist in several JetStream domains.
        const key = JSON.stringify([id, info.cluster?.name ?? server.id, info.config.name]);
        const account = { id, name };
        if (!info.cluster || info.cluster.leader === server.name) {
          reports.set(key, { account, info, consumers: consumer_detail });
        } else if (!reports.has(key)) {
          reports.set(key, { account, info: { ...info, cluster: { name: info.cluster.name } }, consumers: [] });
        }
      }
    }
  }
  return [...reports.values()];
}
