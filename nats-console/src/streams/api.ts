import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import { ApiError, checkSubject, requestJson, type Session, TIMEOUT_MILLIS, useLive } from '../nats';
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
  for (let offset = 0, total = 1; offset < total;) {
    const page = await requestJson<ListResponse<T>>(nc, subject, { ...filter, offset });
    items.push(...(page.streams ?? page.consumers ?? []));
    offset += Math.max(1, page.limit);
    total = page.total;
  }
  return items;
}

/** The configuration in the response to an info or update request, with all its digits. */
export async function exactConfig({ nc }: Session, subject: string, body = ''): Promise<JsonObject> {
  const response = await nc.request(checkSubject(subject, 'filter'), body, { timeout: TIMEOUT_MILLIS });
  const { config, error } = parseExact(response.string());
  if (isObject(error)) throw new ApiError(String(error.description), Number(error.code), Number(error.err_code));
  if (isObject(config)) return config;
  throw new Error('The response has no configuration.');
}

/** The server answers a repeated creation as it answers the first. Any error is left to the creation to report. */
export async function checkAbsent({ nc, mayPublish }: Session, infoSubject: string, name: string) {
  if (mayPublish(infoSubject) && (await requestJson(nc, infoSubject).catch(() => undefined))) {
    throw new Error(`${name} exists already. Choose another name.`);
  }
}
