import { expect, test } from 'vitest';
import { nanosOf } from '../api';
import { layOut, NODE } from './layout';
import { idOf, type ServerLink } from './links';
import { findMissing, type Server, type System } from './system';

const server = (name: string, cluster = 'east', varz = {}) => ({ id: `id-${name}`, name, cluster, varz }) as Server;
const link = (kind: ServerLink['kind'], from: string, to: string) =>
  ({ id: idOf(kind, from, to), kind, from, to, messageRate: 1 }) as ServerLink;
const system = (parts: Partial<System>): System => ({ servers: [], links: [], missing: [], incomplete: [], ...parts });

test('reads the durations of Go', () => {
  expect(['1m2.5s', '3ms', '250µs', undefined].map(nanosOf)).toEqual([62.5e9, 3e6, 250e3, 0]);
});

test('tells a dead server from a silent one, and counts it once', () => {
  const servers = [server('a', 'east', { jetstream: { meta: { leader: 'b', replicas: [{ name: 'c' }] } } })];

  expect(
    findMissing({ servers, links: [link('route', 'a', 'b')], lost: [{ name: 'c:6222' }] }, undefined, 0),
  ).toMatchObject([
    { name: 'b', state: 'silent' },
    { name: 'c', state: 'down', cluster: 'east' },
  ]);
});

test('remembers for a while that a server has left', () => {
  const now = { servers: [server('a')], links: [], lost: [] };
  const missing = findMissing(now, system({ servers: [server('a'), server('b')] }), 0);

  expect(findMissing(now, system({ missing }), 60_000)).toMatchObject([{ name: 'b', state: 'left' }]);
  expect(findMissing(now, system({ missing }), 3_600_000)).toEqual([]);
});

test.each([1, 2, 3, 4, 5, 9, 20])('draws clusters of %i servers and their leaf nodes without overlap', (size) => {
  const servers = ['a', 'b', 'c'].flatMap((cluster) =>
    Array.from({ length: size }, (_, i) => server(cluster + i, cluster)),
  );
  const leaves = Array.from({ length: 8 }, (_, i) => link('leaf', i % 2 ? 'a0' : 'b0', `leaf${i}`));
  const links = [...leaves, link('gateway', 'a0', 'c'), link('gateway', 'c0', 'a')];

  const { places, edges, hiddenLeaves } = layOut(system({ servers, links }));

  expect(places.length + hiddenLeaves).toBe(3 * size + 8);
  expect(edges.filter((edge) => edge.link.kind === 'gateway')).toMatchObject([{ link: { messageRate: 2 } }]);
  for (const a of places) {
    expect(places.filter((b) => Math.abs(a.x - b.x) < NODE.width && Math.abs(a.y - b.y) < NODE.height)).toEqual([a]);
  }
});
