import type { RouteObject } from 'react-router';
import { BucketsPage } from './BucketsPage';
import { KeyValuePage } from './KeyValuePage';
import { ObjectsPage } from './ObjectsPage';

export const routes: RouteObject[] = [
  { path: '/buckets', Component: BucketsPage },
  { path: '/buckets/kv/:bucket', Component: KeyValuePage },
  { path: '/buckets/objects/:bucket', Component: ObjectsPage },
];
