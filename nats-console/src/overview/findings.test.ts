import { expect, test } from 'vitest';
import { type Finding, type Findingsz, failures, joinLaggingReplicas, merge, problemsOf, verdictOf } from './findings';

const finding = (id: string, severity: Finding['severity']) =>
  ({ id, severity, topic: 'streams', title: `${id} ${severity}` }) as Finding;
const page = (name: string, findings: Finding[], more: Partial<Findingsz> = {}): Findingsz => ({
  server_id: name,
  server_name: name,
  peers: [],
  total: findings.length,
  findings,
  ...more,
});
const titles = (pages: Findingsz[], silent: string[] = []) => merge(pages, silent).findings.map(({ title }) => title);

test('all is well only after every request has succeeded', () => {
  expect(verdictOf(failures({ findings: new Error('timeout') }), false).title).toBe('Not everything could be checked');
  expect(verdictOf([], true).title).toBe('Checking');
  expect(verdictOf(failures({ findings: null }), false).title).toBe('All is well');
});

test('shows what several servers report once, at its worst', () => {
  const pages = [page('a', [finding('x', 'warning'), finding('y', 'warning')]), page('b', [finding('y', 'problem')])];

  expect(titles(pages)).toEqual(['y problem', 'x warning']);
});

test('names the servers that have not reported, and what was cut off', () => {
  expect(titles([page('a', [], { peers: ['frozen'] })], ['old'])).toEqual(['Not checked: old, frozen']);
  expect(titles([page('a', [], { total: 2 })])).toEqual(['Not checked: 2 more findings of a']);
});

test('takes only what a server says of itself for its problems', () => {
  const of = (id: string, more: Partial<Finding> = {}) => ({ ...finding(id, 'problem'), server: 'a', ...more });
  const own = [
    of('disk'),
    of('heap', { severity: 'warning' }),
    of('stream', { account: 'A' }),
    of('client', { cid: 1 }),
  ];
  const { findings } = merge([page('a', own), page('b', [of('cut')])], []);

  expect(problemsOf({ id: 'a', name: 'a' }, findings).map(({ id }) => id)).toEqual(['disk']);
  expect(problemsOf({ id: 'b', name: 'b' }, findings)).toEqual([]);
});

test('joins the replicas that lag on one server', () => {
  const lagging = (stream: string, server: string) => ({
    ...finding(stream + server, 'warning'),
    kind: 'replica_lagging',
    stream,
    title: `Stream ${stream} has a lagging replica on ${server}`,
  });
  const others = [lagging('x', 'b'), finding('z', 'warning')];

  expect(joinLaggingReplicas([lagging('x', 'a'), ...others, lagging('y', 'a')])).toMatchObject([
    { server: 'a', title: 'Server a has lagging replicas of 2 streams', cause: 'It is behind in x, y.' },
    ...others,
  ]);
});

test('keeps silenced findings apart', () => {
  const report = merge([page('a', [], { silenced: [finding('x', 'problem')] }), page('old', [])], []);

  expect(verdictOf(report.findings, false).title).toBe('All is well');
  expect(report.silenced.map(({ id }) => id)).toEqual(['x']);
});

test('joins the partitions for which servers report one finding', () => {
  const pages = [[1, 10], [2]].map((partitions, i) => page(`s${i}`, [{ ...finding('x', 'problem'), partitions }]));

  expect(merge(pages, []).findings.map(({ partitions }) => partitions)).toEqual([[1, 2, 10]]);
});
