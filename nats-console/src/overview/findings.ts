import { explain } from '../nats';
import { formatBytes, plural } from '../ui/format';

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

export type Topic = keyof typeof TOPICS;

export interface Finding {
  severity: (typeof SEVERITIES)[number];
  topic: Topic;
  title: string;
  /** What is known, and what to do. */
  text: string;
  to?: string;
}

/** A group of checks. It has neither findings nor an error while it runs for the first time. */
export interface Check {
  name: string;
  topic: Topic;
  findings: Finding[] | undefined;
  error: unknown;
}

/** Findings of the same title count once, since several servers report the same. */
export function findingsOf(checks: Check[]): Finding[] {
  const all = checks.flatMap(({ name, topic, findings = [], error }) =>
    error ? [...findings, unchecked(topic, name, explain(error))] : findings,
  );
  const topics = Object.keys(TOPICS);
  return [...new Map(all.map((finding) => [keyOf(finding), finding])).values()].sort(
    (a, b) =>
      SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
      topics.indexOf(a.topic) - topics.indexOf(b.topic),
  );
}

export const keyOf = ({ title, to }: Finding) => `${title} ${to}`;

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

export function unchecked(topic: Topic, what: string, text: string, to?: string): Finding {
  return { severity: 'unchecked', topic, title: `Not checked: ${what}`, text, to };
}

export function silence(topic: Topic, what: string, servers: string[]): Finding[] {
  return servers.length === 0
    ? []
    : [
        unchecked(
          topic,
          `${what} on ${listOf(servers)}`,
          'No response came in time. Check the load and the log there.',
        ),
      ];
}

export function listOf(names: string[]): string {
  const all = [...new Set(names)];
  return all.length > 4 ? `${all.slice(0, 3).join(', ')} and ${all.length - 3} more` : all.join(', ');
}

interface Usage {
  owner: string;
  resource: string;
  used: number;
  /** Not positive without a limit. */
  max: number;
  format?: (value: number) => string;
  advice: string;
  to?: string;
}

export function nearLimit({ owner, resource, used, max, format = formatBytes, advice, to }: Usage): Finding[] {
  const percent = max > 0 ? Math.floor((100 * used) / max) : 0;
  if (percent < 80) return [];
  return [
    {
      severity: percent < 95 ? 'warning' : 'problem',
      topic: 'limits',
      title: `${owner} uses ${percent}% of its ${resource}`,
      text: `${format(used)} of ${format(max)}. ${advice}`,
      to,
    },
  ];
}
