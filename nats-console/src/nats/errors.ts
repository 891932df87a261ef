import { JetStreamApiError } from '@nats-io/jetstream';
import { errors } from '@nats-io/nats-core';

const TOO_LARGE_FOR_STREAM = 10054;

/** The `error` in a response of the JetStream or system API. */
export class ApiError extends Error {
  constructor(
    description: string,
    readonly status: number,
    readonly code = 0,
  ) {
    super(description);
  }
}

/** What has failed and what to do, in a sentence or two. `maxPayload` is the server's limit in bytes. */
export function explain(error: unknown, maxPayload?: number): string {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof errors.PermissionViolationError) {
      return `Your user may not ${cause.operation === 'publish' ? 'publish' : 'subscribe'} to ${cause.subject}. Ask for that permission, or sign in as another user.`;
    }
    if (cause instanceof errors.InvalidArgumentError && cause.message.includes('max_payload')) {
      const limit = maxPayload ? `${maxPayload.toLocaleString('en-US')} bytes` : 'limit';
      return `The message is too large. Shorten it: payload and headers must fit into the server’s ${limit} (max_payload).`;
    }
    if (cause instanceof JetStreamApiError && cause.code === TOO_LARGE_FOR_STREAM) {
      return 'The message is too large for this stream or bucket. Shorten it, or raise the limit (max_msg_size).';
    }
    // The client gives this name to any status 503 in place of a stream's acknowledgement.
    if (cause.name === 'JetStreamNotEnabled' && !isOfApi(cause.cause)) {
      return 'The stream does not respond. It has no leader at the moment, or was deleted. Try again.';
    }
    if (cause instanceof errors.NoRespondersError) {
      return cause.subject.startsWith('$JS.')
        ? 'JetStream does not respond. It is not enabled for this account, or has no leader.'
        : `Nobody is subscribed to ${cause.subject}.`;
    }
    if (cause instanceof errors.TimeoutError) {
      return 'No response came in time. Try again.';
    }
    if (cause instanceof errors.AuthorizationError) {
      return 'The server has rejected the credentials. Check them, and that the user may connect by WebSocket.';
    }
    if (cause instanceof errors.UserAuthenticationExpiredError) {
      return 'The credentials have expired.';
    }
    if (cause instanceof errors.ConnectionError) {
      return 'The server cannot be reached. Check that it is running, and that a proxy in front of it passes WebSockets.';
    }
  }
  const text = error instanceof Error ? error.message : String(error);
  // The console's own errors are sentences already, and may begin with a name. So may the server's, such as max_age.
  const isOwn = error instanceof Error && error.constructor === Error;
  return isOwn ? text : text.replace(/^[a-z](?=[a-z]*(?:[ :,]|$))/, (letter) => letter.toUpperCase());
}

const isOfApi = (error: unknown): boolean =>
  error instanceof errors.NoRespondersError
    ? error.subject.startsWith('$JS.')
    : error instanceof Error && isOfApi(error.cause);
