import {
  type Authenticator,
  jwtAuthenticator,
  nkeyAuthenticator,
  tokenAuthenticator,
  usernamePasswordAuthenticator,
} from '@nats-io/nats-core';
import { openSession, type Session } from '../nats';

export type Credentials = { user: string; password: string } | { token: string } | { jwt?: string; seed: string };

export interface Login {
  credentials: Credentials;
  inboxPrefix: string;
  staysSignedIn: boolean;
}

const KEY = 'login';
/** Long enough for a reload. A closed tab that someone opens again later asks for the credentials. */
const HANDOVER_MILLIS = 60_000;

export async function logIn(login: Login): Promise<Session> {
  const session = await openSession(authenticatorOf(login.credentials), login.inboxPrefix);
  if (login.staysSignedIn) {
    const signedIn = new AbortController();
    const handOver = () => sessionStorage.setItem(KEY, JSON.stringify({ login, until: Date.now() + HANDOVER_MILLIS }));
    addEventListener('pagehide', handOver, { signal: signedIn.signal });
    addEventListener('pageshow', takeLogin, { signal: signedIn.signal });
    void session.nc.closed().then(() => signedIn.abort());
  }
  return session;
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
