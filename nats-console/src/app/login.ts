import {
  type Authenticator,
  errors,
  jwtAuthenticator,
  nkeyAuthenticator,
  tokenAuthenticator,
  usernamePasswordAuthenticator,
} from '@nats-io/nats-core';
import { explain, openSession, type Session } from '../nats';

/** An identity provider's token has that provider's host name, and may have the time at which it expires. */
interface Token {
  token: string;
  provider?: string;
  expires?: number;
}

export type Credentials = { user: string; password: string } | Token | { jwt?: string; seed: string };

export interface Login {
  credentials: Credentials;
  inboxPrefix: string;
  staysSignedIn: boolean;
}

export interface SignedIn {
  session: Session;
  /** Why the session has ended; empty if the user has signed out. */
  ended: Promise<string>;
}

const KEY = 'login';
/** Long enough for a reload. A closed tab that someone opens again later asks for the credentials. */
const HANDOVER_MILLIS = 60_000;

export async function logIn(login: Login): Promise<SignedIn> {
  const session = await openSession(authenticatorOf(login.credentials), login.inboxPrefix).catch((error) => {
    throw new Error(explainRejection(error, login.credentials, false));
  });
  if (login.staysSignedIn) {
    const signedIn = new AbortController();
    const handOver = () => sessionStorage.setItem(KEY, JSON.stringify({ login, until: Date.now() + HANDOVER_MILLIS }));
    addEventListener('pagehide', handOver, { signal: signedIn.signal });
    addEventListener('pageshow', takeLogin, { signal: signedIn.signal });
    void session.nc.closed().then(() => signedIn.abort());
  }
  return { session, ended: endOf(session, login.credentials) };
}

/** After an expiry the client connects again, since a password may get a new term. It then reports only the rejection. */
async function endOf(session: Session, credentials: Credentials): Promise<string> {
  let hasExpired = false;
  session.onStatus((status) => {
    if (status.type === 'error' && status.error instanceof errors.UserAuthenticationExpiredError) hasExpired = true;
    if (status.type === 'reconnect') hasExpired = false;
  });
  const failure = await session.nc.closed();
  return failure ? `You were signed out. ${explainRejection(failure, credentials, hasExpired)}` : '';
}

function explainRejection(error: unknown, credentials: Credentials, hasExpired: boolean): string {
  if (!(error instanceof errors.AuthorizationError)) return explain(error);
  const { provider, expires = Number.POSITIVE_INFINITY }: Partial<Token> = 'token' in credentials ? credentials : {};
  if (!provider) return hasExpired ? 'The credentials have expired. Sign in with new ones.' : explain(error);
  return hasExpired || Date.now() >= expires
    ? `The access token from ${provider} has expired. Continue with ${provider} to get a new one.`
    : `${provider} has signed you in, but the NATS server has refused its access token. Ask the server’s operator: its log has the reason, such as a missing role or an auth callout that is down.`;
}

/** The login of the page that this one replaces. It is in the tab's storage only between the two, and otherwise in memory. */
export function takeLogin(): Login | undefined {
  try {
    const stored = sessionStorage.getItem(KEY);
    sessionStorage.removeItem(KEY);
    const { login, until }: { login?: Login; until?: number } = JSON.parse(stored ?? '{}');
    return Date.now() < (until ?? 0) ? login : undefined;
  } catch {
    return undefined; // storage is blocked
  }
}

function authenticatorOf(credentials: Credentials): Authenticator | undefined {
  if ('seed' in credentials) {
    const seed = new TextEncoder().encode(credentials.seed);
    return credentials.jwt ? jwtAuthenticator(credentials.jwt, seed) : nkeyAuthenticator(seed);
  }
  if ('token' in credentials) return tokenAuthenticator(credentials.token);
  return credentials.user ? usernamePasswordAuthenticator(credentials.user, credentials.password) : undefined;
}
