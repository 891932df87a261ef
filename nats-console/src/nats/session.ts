import { type JetStreamClient, type JetStreamManager, jetstream, jetstreamManager } from '@nats-io/jetstream';
import {
  type Authenticator,
  createInbox,
  type NatsConnection,
  type ServerInfo,
  type Status,
  wsconnect,
} from '@nats-io/nats-core';
import { createContext, use, useSyncExternalStore } from 'react';
import { type Outage, OwnServer } from './own-server';
import { requestAll, requestJson, TIMEOUT_MILLIS } from './requests';
import { permits, type SubjectRules } from './subjects';

/** A signed-in user. It does not hold the credentials. */
export interface Session {
  nc: NatsConnection;
  js: JetStreamClient;
  jsm: JetStreamManager;
  ownServer: OwnServer;
  user: string;
  /** A public key in operator mode. */
  account: string;
  accountName: string;
  isSystem: boolean;
  /** The beginning of the requests about servers, for a user who may see them. */
  serverApi?: string;
  /** Only disables what would be denied: the server decides. */
  mayPublish(subject: string): boolean;
  newInbox(): string;
  /** Returns the function that removes the listener. */
  onStatus(listener: (status: Status) => void): () => void;
}

interface UserInfo {
  user: string;
  user_name?: string;
  account: string;
  account_name?: string;
  permissions?: { publish?: SubjectRules };
}

/** Only the INFO that follows the login has these. */
interface ConnectInfo {
  connect_info?: boolean;
  remote_account?: string;
  acc_is_sys?: boolean;
}

interface UserInfoResponse {
  server?: { id: string };
  data?: UserInfo;
}

export const SessionContext = createContext<Session | undefined>(undefined);

export function useSession(): Session {
  const session = use(SessionContext);
  if (!session) {
    throw new Error('Not signed in');
  }
  return session;
}

/** Defined while the page's own server does not respond, so that what was loaded before may no longer be true. */
export function useOutage(): Outage | undefined {
  const { subscribe, outage } = use(SessionContext)?.ownServer ?? NO_SERVER;
  return useSyncExternalStore(subscribe, outage, outage);
}

const NO_SERVER = { subscribe: () => () => {}, outage: () => undefined };

export async function openSession(authenticator: Authenticator | undefined, inboxPrefix: string): Promise<Session> {
  const nc = await wsconnect({
    servers: new URL('ws', location.href).href.replace(/^http/, 'ws'),
    name: 'console',
    authenticator,
    inboxPrefix,
    timeout: 2 * TIMEOUT_MILLIS,
    ignoreClusterUpdates: true, // the other servers are other origins
    maxReconnectAttempts: -1,
    reconnectTimeWait: 1000,
    pingInterval: TIMEOUT_MILLIS,
  });
  const ownServer = new OwnServer(nc);
  const listeners = new Set([ownServer.onStatus]);
  void notify(nc, listeners);

  const session: Session = {
    nc,
    js: jetstream(nc),
    jsm: await jetstreamManager(nc, { checkAPI: false }),
    ownServer,
    user: 'Signed in',
    account: '',
    accountName: '',
    isSystem: false,
    mayPublish: () => true,
    newInbox: () => createInbox(inboxPrefix),
    onStatus(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const identified = { ...session, ...(await identityOf(session)) };
  return { ...identified, serverApi: await serverApiOf(identified) };
}

/** A server without accounts and logins has no user of the system account, and shows itself to its console instead. */
async function serverApiOf({ nc, isSystem, account }: Session): Promise<string | undefined> {
  if (isSystem) return '$SYS.REQ.SERVER';
  if (account !== '$G' || nc.info?.auth_required) return undefined;
  const api = '$SYS.CONSOLE.SERVER';
  return (await responds(nc, api)) ? api : undefined;
}

function responds(nc: NatsConnection, serverApi: string): Promise<boolean> {
  return requestJson(nc, `${serverApi}.PING.IDZ`).then(
    () => true,
    () => false,
  );
}

/** A user may be denied this request, and still use the rest. A nats-server of the cluster responds too, without knowing the user. */
async function identityOf(session: Session): Promise<Partial<Session>> {
  const isOwn = ({ server }: UserInfoResponse) => server?.id === session.nc.info?.server_id;
  const responses = await requestAll<UserInfoResponse>(session, '$SYS.REQ.USER.INFO', undefined, {
    isComplete: (all) => all.some(isOwn),
    waitMillis: TIMEOUT_MILLIS,
  }).catch(() => []);
  const user = responses.find(isOwn)?.data;
  const info: (ServerInfo & ConnectInfo) | undefined = session.nc.info;
  const account = user?.account ?? info?.remote_account ?? '';
  return {
    user: user ? user.user_name || user.user : session.user,
    account,
    accountName: user?.account_name || account,
    // The client keeps only the latest INFO, which may be one about a change of the cluster.
    isSystem: info?.connect_info ? Boolean(info.acc_is_sys) : await responds(session.nc, '$SYS.REQ.SERVER'),
    mayPublish: (subject) => permits(user?.permissions?.publish, subject),
  };
}

async function notify(nc: NatsConnection, listeners: Set<(status: Status) => void>) {
  for await (const status of nc.status()) {
    for (const listener of listeners) {
      listener(status);
    }
  }
}
