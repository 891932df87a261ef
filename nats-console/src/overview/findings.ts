import { explain } from '../nats';
import { plural } from '../ui/format';

/** In the order of display, within a severity. */
export const TOPICS = {
  servers: 'Servers',
  limits: 'Storage and limits',
  certificates: 'Certificates',
  streams: 'Streams',
  consumers: 'Consumers',
  'dead-letters': 'Dead letters',
  connections: 'Connections',
};
const SEVERITIES = ['problem', 'warning', 'unchecked'] as const;

/** As a server reports it. */
export interface Finding {
  id: string;
  kind: string;
  severity: (typeof SEVERITIES)[number];
  topic: keyof typeof TOPICS;
  account?: string;
  account_name?: string;
  server?: string;
  stream?: string;
  /** The whole, if `stream` is a partition or that whole itself. */
  partitioned_stream?: string;
  partitions?: number[];
  consumer?: string;
  cid?: number;
  title: string;
  cause: string;
  remedy: string;
  since?: string;
  /** When it last occurred, if it is an event and no state. */
  last?: string;
  can_be_silenced?: boolean;
  silenced_by_stream?: boolean;
  /** Why an operator has silenced it. */
  reason?: string;
  /** The id of the server that has reported it. */
  reporter?: string;
}

export interface Findingsz {
  server_id: string;
  server_name: string;
  peers: string[];
  total: number;
  findings: Finding[];
  silenced?: Finding[];
}

export interface Report {
  findings: Finding[];
  /** They are shown, and count for nothing. */
  silenced: Finding[];
  /** The servers that have sent all their findings. */
  checked: string[];
}

/** Makes one list of the servers' lists. A server that has not reported is a finding too. */
export function merge(pages: Findingsz[], silent: string[]): Report {
  const reported = new Set(pages.map(({ server_name }) => server_name));
  const missing = [...silent, ...pages.flatMap(({ peers }) => peers)].filter((name) => !reported.has(name));
  const isCut = ({ total, findings }: Findingsz) => total > findings.length;
  const all = pages.flatMap(({ findings, server_id }) => findings.map((each) => ({ ...each, reporter: server_id })));
  const gaps = pages
    .filter(isCut)
    .map(({ total, findings, server_name }) =>
      unchecked(
        `${plural(total - findings.length, 'more finding')} of ${server_name}`,
        'The server has more findings than fit into one response.',
      ),
    );
  if (missing.length > 0) {
    const cause = 'The server sent no findings. It is a nats-server, is overloaded, or lacks this account.';
    gaps.push(unchecked(listOf(missing), cause, 'Check its /healthz and its log.'));
  }
  return {
    findings: inOrder([...all, ...gaps]),
    silenced: inOrder(pages.flatMap(({ silenced = [] }) => silenced)),
    checked: pages.filter((page) => !isCut(page)).map(({ server_name }) => server_name),
  };
}

/** Of the findings with one id, which several servers report, the most severe stays, with the partitions and the last occurrence of all. */
export function inOrder(findings: Finding[]): Finding[] {
  const topics = Object.keys(TOPICS);
  const seen = new Set<string>();
  const partitions = new Map<string, number[]>();
  const lasts = new Map<string, string>();
  for (const { id, partitions: own, last } of findings) {
    if (last && Date.parse(last) >= Date.parse(lasts.get(id) ?? last)) lasts.set(id, last);
    if (own)
      partitions.set(
        id,
        [...new Set([...(partitions.get(id) ?? []), ...own])].sort((a, b) => a - b),
      );
  }
  return findings
    .map((each) => (each.partitions ? { ...each, partitions: partitions.get(each.id) } : each))
    .map((each) => (each.last ? { ...each, last: lasts.get(each.id) } : each))
    .toSorted(
      (a, b) =>
        SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
        topics.indexOf(a.topic) - topics.indexOf(b.topic) ||
        Number(a.title > b.title) - Number(a.title < b.title),
    )
    .filter(({ id }) => !seen.has(id) && seen.add(id));
}

/** The problems that a server reports about itself, not those of its streams, its clients or other servers. */
export function problemsOf({ id, name }: { id: string; name: string }, findings: Finding[]): Finding[] {
  return findings.filter(
    ({ severity, reporter, server, account, cid }) =>
      severity === 'problem' && reporter === id && server === name && !account && !cid,
  );
}

/** Replicas that lag on one server mostly have one cause, so they make one finding, in the place of the first. */
export function joinLaggingReplicas(findings: Finding[]): Finding[] {
  const byServer = new Map<string, Finding[]>();
  for (const finding of findings) {
    const server = laggingServerOf(finding);
    if (server) byServer.set(server, [...(byServer.get(server) ?? []), finding]);
  }
  return findings.flatMap((finding) => {
    const server = laggingServerOf(finding);
    const all = byServer.get(server) ?? [];
    if (all.length < 2) return [finding];
    if (finding !== all[0]) return [];
    const { id, kind, severity, topic, remedy } = finding;
    const title = `Server ${server} has lagging replicas of ${plural(all.length, 'stream')}`;
    const cause = `It is behind in ${listOf(all.map((each) => each.partitioned_stream ?? each.stream ?? ''))}.`;
    return [{ id, kind, severity, topic, server, title, cause, remedy }];
  });
}

/** No field names it, because the leader and the replica report the same finding. */
function laggingServerOf({ kind, title }: Finding): string {
  return (kind === 'replica_lagging' && / replica on (\S+)/.exec(title)?.[1]) || '';
}

/** A sentence that names the partitions with a finding, unless its title names the only one. */
export function partitionsOf({ partitions = [] }: Finding): string {
  return partitions.length > 1 ? `It affects partitions ${partitions.join(', ')}.` : '';
}

/** The streams that hold a finding's silence. The first partition holds those of a whole partitioned stream. */
export function streamsOf({ stream = '', partitioned_stream: whole, partitions = [0] }: Finding): string[] {
  return whole ? partitions.map((number) => `${whole}-${number}`) : [stream];
}

export function verdictOf(findings: Finding[], isChecking: boolean) {
  const [problems = 0, warnings = 0, gaps] = SEVERITIES.map(
    (each) => findings.filter(({ severity }) => severity === each).length,
  );
  if (problems || warnings) {
    const counts = [problems && plural(problems, 'problem'), warnings && plural(warnings, 'warning')];
    return { tone: problems ? 'bad' : 'warn', title: counts.filter(Boolean).join(' and ') } as const;
  }
  if (gaps) return { tone: 'neutral', title: 'Not everything could be checked' } as const;
  return isChecking
    ? ({ tone: 'neutral', title: 'Checking' } as const)
    : ({ tone: 'good', title: 'All is well' } as const);
}

/** A finding for each request that has failed, by what it asked for. */
export function failures(errors: Record<string, unknown>): Finding[] {
  return Object.entries(errors).flatMap(([what, error]) => (error ? [unchecked(what, explain(error))] : []));
}

export const OWN_SERVER_SILENT = unchecked(
  'everything',
  'The console’s own server does not respond, and all checks pass through it.',
  'Check that server, or open the console of another one.',
);

/** For servers that the page has missed before any other server has. */
export function silenceOf(names: string[]): Finding[] {
  return names.length > 0
    ? [unchecked(listOf(names), 'The server does not respond.', 'Check its /healthz and its log.')]
    : [];
}

function unchecked(what: string, cause: string, remedy = ''): Finding {
  const title = `Not checked: ${what}`;
  return { id: title, kind: 'not_checked', severity: 'unchecked', topic: 'servers', title, cause, remedy };
}

function listOf(names: string[]): string {
  const all = [...new Set(names)];
  return all.length > 4 ? `${all.slice(0, 3).join(', ')} and ${all.length - 3} more` : all.join(', ');
}
