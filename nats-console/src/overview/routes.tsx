import './overview.css';
import type { RouteObject } from 'react-router';
import { useSession } from '../nats';
import { Page } from '../ui';
import { AccountOverview } from './AccountOverview';
import { SystemOverview } from './SystemOverview';

export const routes: RouteObject[] = [{ index: true, Component: Overview }];

function Overview() {
  return <Page title="Overview">{useSession().isSystem ? <SystemOverview /> : <AccountOverview />}</Page>;
}
