import type { ConsumerInfo, PeerInfo } from '@nats-io/jetstream';
import { diagnose } from '../../consumers/diagnosis';
import type { StreamReport } from '../../system/assets/jsz';
import { formatCount, plural } from '../../ui/format';
import { path } from '../../ui/url';
import { type Finding, nearLimit } from '../findings';

/** Under load, replicas and mirrors are always a little behind. */
const REPLICA_LAG_MAX = 1000;
const SOURCE_LAG_MAX = 10_000;
const SILENCE_NANOS = 30e9;
const BACKLOGS_KEPT = 4;

type Account = StreamReport['account'];

/** The consumers with a backlog in the last few checks, oldest first. */
export type Backlogs = Map<string, ConsumerInfo>[];

export function checkStreams(reports: StreamReport[], earlier: Backlogs = []) {
  const backlog = new Map(
    reports.flatMap(({ account, consumers }) =>
      consumers.filter((info) => info.num_pending > 0).map((info) => [consumerPath(account, info), info]),
    ),
  );
  return {
    findings: reports.flatMap((report) => [...replication(report), ...limits(report), ...consumers(report, earlier)]),
    backlogs: [...earlier, backlog].slice(-BACKLOGS_KEPT),
  };
}

export function deadLetters({ account, info: { config, state } }: Omit<StreamReport, 'consumers'>): Finding[] {
  if (state.messages === 0) return [];
  return [
    {
      severity: 'warning',
      topic: 'dead-letters',
      title: `Stream ${qualified(account, config.name)} holds ${plural(state.messages, 'dead letter')}`,
      text: 'Consumers gave up on these messages. Look at the causes, then redrive or delete them.',
      to: account ? streamPath(account, config.name) : path`/dead-letters/${config.name}`,
    },
  ];
}

export function aboutStream(
  account: Account,
  name: string,
  severity: Finding['severity'],
  what: string,
  text: string,
): Finding {
  return {
    severity,
    topic: 'streams',
    title: `Stream ${qualified(account, name)} ${what}`,
    text,
    to: streamPath(account, name),
  };
}

function* replication({ account, info }: StreamReport): Generator<Finding> {
  const { name } = info.config;
  if (info.cluster && !info.cluster.leader) {
    yield aboutStream(
      account,
      name,
      'problem',
      'has no leader',
      'It accepts and delivers nothing. Start a majority of its servers, and check the network between them.',
    );
    return;
  }
  for (const peer of info.cluster?.replicas ?? []) {
    if (peer.offline) {
      yield aboutStream(
        account,
        name,
        'warning',
        `lacks its replica on ${peer.name}`,
        'It tolerates one failure less. Start that server, or move the replica.',
      );
    } else if (isLagging(peer)) {
      yield aboutStream(
        account,
        name,
        'warning',
        `has a lagging replica on ${peer.name}`,
        'If it does not catch up, check the disk and the network of that server.',
      );
    }
  }
  for (const source of info.mirror ? [info.mirror] : (info.sources ?? [])) {
    if (source.error || source.active < 0 || source.active > SILENCE_NANOS) {
      const cause = source.error ? `The last error was: ${source.error.description}. ` : '';
      yield aboutStream(
        account,
        name,
        'problem',
        `gets nothing from ${source.name}`,
        `${cause}Check that this origin exists and can be reached.`,
      );
    } else if (source.lag > SOURCE_LAG_MAX) {
      yield aboutStream(
        account,
        name,
        'warning',
        `lags behind ${source.name}`,
        `It lacks ${plural(source.lag, 'message')}. If that grows, check the network and the disk.`,
      );
    }
  }
}

function isLagging({ current, lag, active }: PeerInfo): boolean {
  return !current && (lag > REPLICA_LAG_MAX || !active || active > SILENCE_NANOS);
}

/** A stream that discards old messages is meant to be full. */
function* limits({ account, info: { config, state } }: StreamReport): Generator<Finding> {
  if (config.discard !== 'new' || config.sealed) return;
  const stream = {
    owner: `Stream ${qualified(account, config.name)}`,
    advice: 'At the limit it rejects new messages. Raise the limit, or remove messages.',
    to: streamPath(account, config.name),
  };
  yield* nearLimit({ ...stream, resource: 'size limit', used: state.bytes, max: config.max_bytes });
  yield* nearLimit({
    ...stream,
    resource: 'message limit',
    used: state.messages,
    max: config.max_msgs,
    format: formatCount,
  });
}

function* consumers({ account, consumers }: StreamReport, earlier: Backlogs): Generator<Finding> {
  for (const info of consumers) {
    const to = consumerPath(account, info);
    const { state, sentence, advice } = diagnose(info, earlier[0]?.get(to));
    if (state === 'stuck' || state === 'behind') {
      yield {
        severity: state === 'stuck' ? 'problem' : 'warning',
        topic: 'consumers',
        title: `Consumer ${info.name} of ${qualified(account, info.stream_name)} is ${state === 'stuck' ? state : 'falling behind'}`,
        text: `${sentence} ${advice}`,
        to,
      };
    }
  }
}

const qualified = (account: Account, stream: string) => (account ? `${stream} in ${account.name}` : stream);

function streamPath(account: Account, stream: string): string {
  return account ? path`/accounts/${account.id}/streams/${stream}` : path`/streams/${stream}`;
}

function consumerPath(account: Account, { stream_name, name }: ConsumerInfo): string {
  return streamPath(account, stream_name) + (account ? path`?consumer=${name}` : path`/consumers/${name}`);
}
