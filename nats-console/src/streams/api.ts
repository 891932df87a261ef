import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import { requestJson, type Session, TIMEOUT_MILLIS, useLive } from '../nats';
import { isObject, type JsonObject, parseExact } from './config/exact-json';

export const isName = (name: string) => /^[^ \t\r\n\f.*>/\\]+$/.test(name);

/** Returns the name of a stream or consumer, or throws: with a dot it would address another endpoint. */
export function checkName(name: unknown): string {
  if (typeof name !== 'string' || !isName(name)) {
    throw new Error(`“${name ?? ''}” is not a name. Enter one without blanks, dots, wildcards or slashes.`);
  }
  return name;
}

export function apiSubject(operation: string, ...names: string[]): string {
  return ['$JS.API', operation, ...names.map(checkName)].join('.');
}

/** An endpoint that nats-server does not have. */
export function brokerSubject(operation: string, ...names: string[]): string {
  return ['$BROKER.API', operation, ...names.map(checkName)].join('.');
}

export function streamInfo({ nc }: Session, stream: string): Promise<StreamInfo> {
  return requestJson(nc, apiSubject('STREAM.INFO', stream));
}

export function useStreamInfo(stream: string) {
  return useLive(['stream', stream], (session) => streamInfo(session, stream));
}

export function consumerInfo({ nc }: Session, stream: string, consumer: string): Promise<ConsumerInfo> {
  return requestJson(nc, apiSubject('CONSUMER.INFO', stream, consumer));
}

interface ListResponse<T> {
  total: number;
  offset: number;
  limit: number;
  streams?: T[];
  consumers?: T[];
}

/** All pages of a list of streams or consumers. */
export async function listAll<T>({ nc }: Session, subject: string, filter = {}): Promise<T[]> {
  const items: T[] = [];
  for (let offset = 0, total = 1; offset < total; ) {
    const page = await requestJson<ListResponse<T>>(nc, subject, { ...filter, offset });
    items.push(...(page.streams ?? page.consumers ?? []));
    offset += Math.max(1, page.limit);
    total = page.total;
  }
  return items;
}

/** The configuration in an info response, with all its digits. */
export async function exactConfig({ nc }: Session, infoSubject: string): Promise<JsonObject> {
  const { config, error } = parseExact((await nc.request(infoSubject, '', { timeout: TIMEOUT_MILLIS })).string());
  if (isObject(config)) return config;
  throw new Error(isObject(error) ? String(error.description) : 'The response has no configuration.');
}
