import type { ConsumerInfo } from '@nats-io/jetstream';
import { explain } from '../nats';
import { type Finding, streamsOf } from '../overview/findings';
import type { LiveFindings } from '../overview/use-findings';
import { formatCount, plural } from '../ui/format';

/** The most urgent last. */
const STATES = [
  'idle',
  'ok',
  'limited',
  'silenced',
  'paused',
  'unknown',
  'warning',
  'stuck',
  'failing',
  'losing',
] as const;

export interface Diagnosis {
  state: (typeof STATES)[number];
  sentence: string;
  advice: string;
}

const PROBLEMS: Record<string, Diagnosis['state']> = { consumer_failing: 'failing', consumer_missed: 'losing' };
const HAVE_COUNT_IN_TITLE = ['consumer_missed', 'consumer_gave_up'];

/** Words what the server has found about a consumer. Nothing is judged here. */
export function diagnose(info: ConsumerInfo, { report, error }: LiveFindings): Diagnosis {
  if (error) return plain('unknown', `Not checked. ${explain(error)}`);
  if (!report) return plain('unknown', 'Checking.');
  const finding = report.findings.find((each) => isAbout(each, info));
  if (finding) {
    const state = finding.severity === 'problem' ? (PROBLEMS[finding.kind] ?? 'stuck') : 'warning';
    const sentence = HAVE_COUNT_IN_TITLE.includes(finding.kind) ? `${finding.title}. ${finding.cause}` : finding.cause;
    return { state, sentence, advice: finding.remedy };
  }
  if (info.paused) {
    const sentence = `Paused, with ${plural(info.num_pending, 'message')} to deliver.`;
    return { state: 'paused', sentence, advice: 'Resume it, or wait for the pause to end.' };
  }
  const leader = info.cluster?.leader;
  const gap = report.findings.find(
    ({ severity, server }) => severity === 'unchecked' && (!leader || server === leader),
  );
  if (gap) return plain('unknown', `${gap.title}. ${gap.cause}`);
  if (leader && !report.checked.includes(leader)) return plain('unknown', `Not checked: ${leader} has not reported.`);
  const silenced = report.silenced.find((each) => isAbout(each, info));
  if (silenced) return { state: 'silenced', sentence: `${silenced.title}.`, advice: `Silenced: ${silenced.reason}` };
  const limit = ackLimitOf(info);
  if (limit.count > 0 && info.num_ack_pending >= limit.count) {
    const sentence = `At ${limit.name}, with ${plural(info.num_ack_pending, 'unacknowledged message')} and ${formatCount(info.num_pending)} to deliver.`;
    return { state: 'limited', sentence, advice: 'It delivers no new message until a client acknowledges one.' };
  }
  const backlog = info.num_pending + info.num_ack_pending;
  return backlog > 0
    ? plain('ok', `${plural(backlog, 'message')} to process.`)
    : plain('idle', 'There is nothing to deliver.');
}

/** How many messages may await their acknowledgement, and the setting that says so. */
export function ackLimitOf({ config }: ConsumerInfo) {
  const keys = config.metadata?.['broker.in_force.parallel_keys'];
  return keys
    ? { name: 'broker.parallel_keys', count: Number(keys) }
    : { name: 'max_ack_pending', count: config.max_ack_pending ?? -1 };
}

/** The worst diagnosis among the partitions of a consumer. */
export function diagnoseAll(infos: ConsumerInfo[], findings: LiveFindings): Diagnosis | undefined {
  return infos.map((info) => diagnose(info, findings)).sort((a, b) => urgencyOf(b) - urgencyOf(a))[0];
}

export const urgencyOf = ({ state }: Diagnosis) => STATES.indexOf(state);

function isAbout(finding: Finding, { name, stream_name }: ConsumerInfo): boolean {
  return finding.consumer === name && (finding.stream === stream_name || streamsOf(finding).includes(stream_name));
}

const plain = (state: Diagnosis['state'], sentence: string): Diagnosis => ({ state, sentence, advice: '' });
