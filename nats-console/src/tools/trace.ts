/** What one server reports of a traced message (ADR-41). */
export interface TraceReport {
  server: { name: string; cluster?: string };
  request: { header?: Record<string, string[]> };
  events: TraceEvent[];
}

interface TraceEvent {
  type: string;
  kind?: number;
  cid?: number;
  name?: string;
  acc?: string;
  sub?: string;
  queue?: string;
  to?: string;
  hop?: string;
  stream?: string;
  nointerest?: boolean;
  error?: string;
}

/** A place that the message has reached, and those that it went to from there. */
export interface Step {
  id: string;
  kind: 'server' | 'client' | 'stream' | 'account' | 'nobody';
  title: string;
  details: string[];
  problem?: string;
  next: Step[];
}

const LINKS: Record<number, string> = { 1: 'by route', 2: 'by gateway', 4: 'by leaf node connection' };

function reportOf(reports: TraceReport[], hop: string) {
  return reports.find((report) => (report.request.header?.['Nats-Trace-Hop']?.[0] ?? '') === hop);
}

/** Whether the first server has reported, and every one that a report names. */
export function isComplete(reports: TraceReport[]): boolean {
  const hops = reports.flatMap(({ events }) => events).flatMap(({ hop, error }) => (hop && !error ? [hop] : []));
  return ['', ...hops].every((hop) => reportOf(reports, hop));
}

/** The path from the server with this hop on; undefined if that has not reported. */
export function pathOf(reports: TraceReport[], hop = ''): Step | undefined {
  const report = reportOf(reports, hop);
  if (!report) {
    return undefined;
  }
  const { server, events } = report;
  const ingress = events.find(({ type }) => type === 'in');
  const others = reports.filter((each) => each !== report);
  const next = events.flatMap((event, i) => stepOf(event, `${hop}/${i}`, others) ?? []);
  if (next.length === 0 && !ingress?.error) {
    next.push({ id: `${hop}/`, kind: 'nobody', title: 'Nobody', details: ['no subscription matches'], next: [] });
  }
  const mappings = events.filter(({ type }) => type === 'sm').map(({ to }) => `mapped to ${to}`);
  return {
    id: hop,
    kind: 'server',
    title: server.name,
    details: present(LINKS[ingress?.kind ?? 0], server.cluster && `cluster ${server.cluster}`, ...mappings),
    problem: ingress?.error,
    next,
  };
}

function stepOf(event: TraceEvent, id: string, reports: TraceReport[]): Step | undefined {
  const step = { id, problem: event.error, next: [] };
  const link = LINKS[event.kind ?? 0];
  switch (event.type) {
    case 'js':
      return {
        ...step,
        kind: 'stream',
        title: `Stream ${event.stream}`,
        details: present(event.nointerest && 'not kept: no consumer matches'),
      };
    case 'se':
    case 'si':
      return {
        ...step,
        kind: 'account',
        title: `Account ${event.acc}`,
        details: [`${event.type === 'se' ? 'stream export' : 'service import'} as ${event.to}`],
      };
    case 'eg':
      if (link) {
        return (
          (event.hop ? pathOf(reports, event.hop) : undefined) ?? {
            ...step,
            kind: 'server',
            title: event.name ?? 'Server',
            details: [link],
            problem: event.error ?? 'It has not reported.',
          }
        );
      }
      return {
        ...step,
        kind: 'client',
        title: event.name || `Client ${event.cid}`,
        details: present(
          event.sub && `subscribed to ${event.sub}`,
          event.queue && `queue group ${event.queue}`,
          event.acc && `account ${event.acc}`,
        ),
      };
    default:
      return undefined;
  }
}

function present(...details: (string | false | undefined)[]): string[] {
  return details.flatMap((detail) => detail || []);
}
