import { errors, type Msg } from '@nats-io/nats-core';
import { publish, type Session } from '../nats';
import { type Draft, headerLines } from '../ui';

/** The server's own status for a request without subscribers. */
const NO_RESPONDERS = /^Status: 503\nNats-Subject: .*$/;

/** Sends a request. The client's own method would take a responder's status 503 for the absence of responders. */
export async function request(session: Session, { subject, payload, headers }: Draft, timeout: number): Promise<Msg> {
  const inbox = session.nc.subscribe(session.newInbox(), { max: 1 });
  const timer = setTimeout(() => inbox.unsubscribe(), timeout);
  try {
    await publish(session, subject, payload, { headers, reply: inbox.getSubject() });
    for await (const response of inbox) {
      if (NO_RESPONDERS.test(headerLines(() => response.headers))) throw new errors.NoRespondersError(subject);
      return response;
    }
    throw new errors.TimeoutError();
  } finally {
    clearTimeout(timer);
    inbox.unsubscribe();
  }
}

/** What a response with the status 503 means; undefined for any other. */
export function explainUnavailable(response: Msg): string | undefined {
  const lines = headerLines(() => response.headers);
  if (!/^Status: 503\b/.test(lines)) return undefined;
  // Another server sends the bare status too, if the last subscriber has just left it.
  return lines === 'Status: 503' && response.data.length === 0
    ? 'The response has the status 503: the responder is unavailable, or has just unsubscribed. Try again later.'
    : 'The responder has received the request, and says that it is unavailable (status 503). Try again later.';
}
