import { errors, type Msg, type NatsConnection, type Payload, type PublishOptions } from '@nats-io/nats-core';
import { ApiError } from './errors';
import type { Session } from './session';
import { checkSubject } from './subjects';

export const TIMEOUT_MILLIS = 5000;

interface Failure {
  error?: { description: string; code: number; err_code?: number };
}

/** Sends a request of the JetStream or system API, and throws its `error`. A string is sent as it is. */
export async function requestJson<T>(
  nc: NatsConnection,
  subject: string,
  body?: unknown,
  timeout = TIMEOUT_MILLIS,
): Promise<T> {
  const response = (await nc.request(checkSubject(subject, 'filter'), encode(body), { timeout })).json<T & Failure>();
  if (response.error) {
    throw new ApiError(response.error.description, response.error.code, response.error.err_code);
  }
  return response;
}

function encode(body: unknown): string {
  return typeof body === 'string' ? body : (JSON.stringify(body) ?? '');
}

/** Publishes, and throws if the server denies it. */
export async function publish(
  session: Session,
  subject: string,
  payload: Payload,
  options?: PublishOptions,
): Promise<void> {
  let denial: Error | undefined;
  const stop = session.onStatus((status) => {
    if (
      status.type === 'error' &&
      status.error instanceof errors.PermissionViolationError &&
      status.error.operation === 'publish' &&
      status.error.subject === subject
    ) {
      denial = status.error;
    }
  });
  try {
    await session.ownServer.check(); // otherwise the message would be buffered, and might be sent much later
    session.nc.publish(checkSubject(subject), payload, options);
    await session.nc.flush();
    await new Promise((resolve) => setTimeout(resolve)); // the denial precedes the PONG, but passes an iterator
  } finally {
    stop();
  }
  if (denial) {
    throw denial;
  }
}

export interface Gathering<T> {
  /** Ends the wait early. */
  isComplete?: (responses: T[]) => boolean;
  waitMillis?: number;
}

/** Collects the JSON messages that reach a new inbox after `send`; others are ignored. */
export async function gather<T>(
  session: Session,
  send: (inbox: string) => Promise<void>,
  { isComplete, waitMillis = 1500 }: Gathering<T> = {},
): Promise<T[]> {
  const start = Date.now();
  const responses: T[] = [];
  const subscription = session.nc.subscribe(session.newInbox());
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    await send(subscription.getSubject());
    timer = setTimeout(() => subscription.unsubscribe(), waitMillis);
    for await (const message of subscription) {
      responses.push(...objectOf<T>(message));
      if (message.headers?.code === 503 || isComplete?.(responses)) {
        break;
      }
    }
    if (responses.length === 0) await session.ownServer.check(start);
    return responses;
  } finally {
    clearTimeout(timer);
    subscription.unsubscribe();
  }
}

/** Sends a request that many answer, such as all servers. */
export function requestAll<T>(
  session: Session,
  subject: string,
  body?: unknown,
  gathering?: Gathering<T>,
): Promise<T[]> {
  return gather(session, (reply) => publish(session, subject, encode(body), { reply }), gathering);
}

function objectOf<T>(message: Msg): T[] {
  try {
    const value = message.json<T>();
    return value instanceof Object ? [value] : [];
  } catch {
    return [];
  }
}
