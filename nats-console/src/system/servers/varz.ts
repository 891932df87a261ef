import type { PeerInfo } from '@nats-io/jetstream';
import type { Traffic } from '../traffic';

interface Port {
  tls_required?: boolean;
  tls_cert_not_after?: string;
}

/** The durations are those of the recent past, in nanoseconds. */
export interface Timings {
  count: number;
  mean: number;
  max: number;
}

export interface LostLink {
  kind: string;
  server: string;
  lost: number;
  last: string;
  reason: string;
  flapping: boolean;
}

export interface Vitals {
  heap: { live: number; max: number; full: boolean };
  disk?: { syncs: Timings; running: number; slow: boolean; failures: number; write_error?: string };
  commits?: Timings;
  links?: { lost: Record<string, number>; recent: LostLink[] };
  clock?: { offset: number; wrong: boolean; peers: { server: string; offset: number; wrong: boolean }[] };
}

export interface Varz extends Port, Traffic {
  product?: string;
  version: string;
  go: string;
  host: string;
  port: number;
  now: string;
  start: string;
  config_load_time: string;
  tags?: string[];
  cpu: number;
  cores: number;
  mem: number;
  connections: number;
  max_connections: number;
  max_payload: number;
  subscriptions: number;
  slow_consumers: number;
  in_client_msgs?: number;
  out_client_msgs?: number;
  in_client_bytes?: number;
  out_client_bytes?: number;
  cluster?: Port;
  gateway?: Port & { name?: string; gateways?: { name: string }[] };
  leaf?: Port & { remotes?: unknown[] };
  websocket?: Port;
  mqtt?: Port;
  console_tls_cert_not_after?: string;
  /** nats-server sends none. */
  vitals?: Vitals;
  jetstream?: {
    config?: { max_memory: number; max_storage: number; store_dir?: string; domain?: string };
    stats?: { memory: number; storage: number; reserved_storage: number; api: { total: number; errors: number } };
    meta?: { leader?: string; replicas?: PeerInfo[] };
  };
}

export function certificatesOf(varz: Varz): { port: string; expires: string }[] {
  const ports = {
    client: varz,
    cluster: varz.cluster,
    gateway: varz.gateway,
    'leaf node': varz.leaf,
    WebSocket: varz.websocket,
    MQTT: varz.mqtt,
    console: { tls_cert_not_after: varz.console_tls_cert_not_after },
  };
  return Object.entries(ports)
    .map(([port, options]) => ({ port, expires: options?.tls_cert_not_after ?? '' }))
    .filter(({ expires }) => Date.parse(expires) > 0);
}

/** Older servers count clients and other servers together. */
export function clientTraffic(varz: Varz): Traffic {
  return {
    in_msgs: varz.in_client_msgs ?? varz.in_msgs,
    out_msgs: varz.out_client_msgs ?? varz.out_msgs,
    in_bytes: varz.in_client_bytes ?? varz.in_bytes,
    out_bytes: varz.out_client_bytes ?? varz.out_bytes,
  };
}
