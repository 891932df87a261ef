import './system.css';
import { Lock } from 'lucide-react';
import { Outlet, type RouteObject } from 'react-router';
import { useSession } from '../nats';
import { Empty, Page } from '../ui';
import { AccountStreamPage } from './assets/AccountStreamPage';
import { ConnectionsPage } from './connections/ConnectionsPage';
import { RefusalsPage } from './refusals/RefusalsPage';
import { ServerPage } from './servers/ServerPage';
import { ServersPage } from './servers/ServersPage';

export const routes: RouteObject[] = [
  { path: '/connections', Component: ConnectionsPage },
  {
    Component: SystemOnly,
    children: [
      { path: '/servers', Component: ServersPage },
      { path: '/servers/:name', Component: ServerPage },
      { path: '/refusals', Component: RefusalsPage },
      { path: '/accounts/:account/streams/:stream', Component: AccountStreamPage },
    ],
  },
];

function SystemOnly() {
  return useSession().serverApi ? (
    <Outlet />
  ) : (
    <Page title="System">
      <Empty icon={Lock} title="This page is for the system account">
        Sign in as one of its users to see servers and other accounts.
      </Empty>
    </Page>
  );
}
