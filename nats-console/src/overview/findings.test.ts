import type { StreamInfo } from '@nats-io/jetstream';
import { expect, test } from 'vitest';
import type { Answer } from '../system/api';
import type { Jsz } from '../system/assets/jsz';
import type { Server } from '../system/servers/system';
import { disk } from './checks/all-accounts';
import { checkServers } from './checks/servers';
import { checkStreams } from './checks/streams';
import { type Finding, findingsOf, verdictOf } from './findings';

const GIB = 2 ** 30;
const titles = (findings: Finding[]) => findings.map(({ title }) => title);

test('all is well only after every check has succeeded', () => {
  const failedRefresh = findingsOf([{ name: 'servers', topic: 'servers', findings: [], error: new Error('timeout') }]);

  expect(verdictOf(failedRefresh, false).title).toBe('Not everything could be checked');
  expect(verdictOf([], true).title).toBe('Checking');
  expect(verdictOf([], false).title).toBe('All is well');
});

test.each([
  [50, 50, undefined],
  [90, 10, 'warning'],
  [99, 1, 'problem'],
  [0, 0.1, 'problem'],
  [0, undefined, 'unchecked'],
])('a disk with %d GiB of streams and %d GiB free: %s', (used, free, severity) => {
  const data = { storage: used * GIB, disk: free && { free_bytes: free * GIB } };

  expect(disk({ server: { name: 'a' }, data } as Answer<Jsz>)[0]?.severity).toBe(severity);
});

test('finds lagging replicas and sources, but tolerates the lag of normal load', () => {
  const replicas = [
    { name: 'busy', lag: 3, active: 1e6 },
    { name: 'slow', lag: 5000, active: 1e6 },
    { name: 'dead', offline: true },
  ];
  const sources = [
    { name: 'BUSY', lag: 20, active: 1e6 },
    { name: 'FAR', lag: 50_000, active: 1e6 },
    { name: 'GONE', active: -1 },
  ];
  const info = { config: { name: 'S' }, cluster: { leader: 'a', replicas }, sources } as unknown as StreamInfo;

  expect(titles(checkStreams([{ info, consumers: [] }]).findings)).toEqual([
    'Stream S has a lagging replica on slow',
    'Stream S lacks its replica on dead',
    'Stream S lags behind FAR',
    'Stream S gets nothing from GONE',
  ]);
});

test('finds configured links that are missing, unless the server has not reported its links', () => {
  const varz = { gateway: { name: 'east', gateways: [{ name: 'east' }, { name: 'west' }] }, leaf: { remotes: [{}] } };
  const system = { servers: [{ name: 'a', varz } as Server], links: [], missing: [] };

  expect(titles(checkServers({ ...system, incomplete: [] }))).toEqual([
    'Server a has no gateway to the cluster west',
    'Server a has 1 leaf node remote without a connection',
  ]);
  expect(titles(checkServers({ ...system, incomplete: ['a'] }))).toEqual(['Not checked: health and links on a']);
});
