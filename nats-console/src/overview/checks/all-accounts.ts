import type { Session } from '../../nats';
import { type Answer, askAll, type ServerId, sum } from '../../system/api';
import { type AccountDetail, type Jsz, streamsOf } from '../../system/assets/jsz';
import { formatBytes, plural } from '../../ui/format';
import { path } from '../../ui/url';
import { type Finding, nearLimit, silence, unchecked } from '../findings';
import { aboutServer } from './servers';
import { aboutStream, type Backlogs, checkStreams, deadLetters } from './streams';

/** Of one account on one server; that is a few megabytes. */
const STREAMS_MAX = 2000;
const ALL_ACCOUNTS = { accounts: true, limit: 2 ** 31 - 1 };

export interface AllAccounts {
  findings: Finding[];
  backlogs: Backlogs;
  streams: number;
  consumers: number;
}

/** Checks JetStream as the system account. The servers send only the streams that may need attention. */
export async function checkAllAccounts(
  session: Session,
  servers: ServerId[],
  previous?: AllAccounts,
): Promise<AllAccounts> {
  const details = { streams: true, consumer: true, config: true, raft: true, disk: true };
  const { answers, silent } = await askAll<Jsz>(session, servers, 'JSZ', {
    ...ALL_ACCOUNTS,
    ...details,
    attention: true,
    stream_limit: STREAMS_MAX,
  });
  const { findings, backlogs } = checkStreams(streamsOf(answers), previous?.backlogs);
  const accounts = answers.flatMap(({ data }) => data.account_details ?? []);
  const reported = new Set(
    findings.filter(({ topic, severity }) => topic === 'streams' && severity === 'problem').map(({ to }) => to),
  );
  return {
    findings: [
      ...findings,
      ...answers.flatMap(problems).filter(({ to }) => !reported.has(to)),
      ...answers.flatMap((answer) => [...disk(answer), ...gaps(answer)]),
      ...[...new Map(accounts.map((account) => [account.id, account])).values()].flatMap(limits),
      ...(await findDeadLetters(session, servers, accounts)),
      ...silence('streams', 'streams', silent),
    ],
    backlogs,
    streams: sum(answers, ({ data }) => data.streams_leader),
    consumers: sum(answers, ({ data }) => data.consumers_leader),
  };
}

function problems({ server, data }: Answer<Jsz>): Finding[] {
  return (data.problems ?? []).map(({ account: id, stream, error, detail }) => {
    const text = `${error}${detail ? `: ${detail}` : ''}. Read the server’s log.`;
    if (!id || !stream) return aboutServer(server.name, 'problem', 'has a problem with JetStream', text);
    const account = data.account_details?.find((each) => each.id === id) ?? { id, name: id };
    return aboutStream(account, stream, 'problem', `is unhealthy on ${server.name}`, text);
  });
}

/** Other files may fill the disk long before JetStream reaches its limit. */
export function disk({ server, data }: Answer<Jsz>): Finding[] {
  if (data.disabled) return [];
  const to = path`/servers/${server.name}`;
  if (!data.disk)
    return [
      unchecked(
        'limits',
        `the disk of ${server.name}`,
        'The server does not report its free space. Check it on the host.',
        to,
      ),
    ];
  const free = data.disk.free_bytes;
  const isBelow = (mebibytes: number, share: number) =>
    free < Math.max(mebibytes * 2 ** 20, share * (free + data.storage));
  if (!isBelow(512, 0.2)) return [];
  return [
    {
      severity: isBelow(128, 0.05) ? 'problem' : 'warning',
      topic: 'limits',
      title: `The disk of ${server.name} is filling up`,
      text: `${formatBytes(free)} are free, and streams use ${formatBytes(data.storage)}. Enlarge the disk, or limit or move streams.`,
      to,
    },
  ];
}

function* gaps({ server, data }: Answer<Jsz>): Generator<Finding> {
  for (const { name, selection } of data.account_details ?? []) {
    if (selection && selection.total > STREAMS_MAX) {
      yield unchecked(
        'streams',
        `${plural(selection.total - STREAMS_MAX, 'stream')} of ${name} on ${server.name}`,
        'Too many are busy or in trouble. Sign in to that account to check them all.',
      );
    }
  }
}

function limits(account: AccountDetail): Finding[] {
  if (!account.reserved_storage && !account.reserved_memory && account.storage + account.memory > 0) {
    return [
      unchecked(
        'limits',
        `the limits of account ${account.name}`,
        'They are set by tier. Sign in to that account to check them.',
      ),
    ];
  }
  const common = {
    owner: `Account ${account.name}`,
    advice: 'Raise its limit, or ask its users to remove data.',
    to: path`/connections?search=${account.id}`,
  };
  return [
    ...nearLimit({ ...common, resource: 'file storage', used: account.storage, max: account.reserved_storage }),
    ...nearLimit({ ...common, resource: 'memory storage', used: account.memory, max: account.reserved_memory }),
  ];
}

/** Takes a second request, because the server of a dead letter stream may not have the consumers that write to it. */
async function findDeadLetters(session: Session, servers: ServerId[], accounts: AccountDetail[]): Promise<Finding[]> {
  const writers = accounts.filter(({ selection }) => selection?.dead_letter_subjects);
  const findings: Finding[] = [];
  for (const account of new Set(writers.map(({ id }) => id))) {
    const subjects = new Set(
      writers.filter(({ id }) => id === account).flatMap(({ selection }) => selection?.dead_letter_subjects ?? []),
    );
    const options = {
      account,
      subjects: [...subjects].join(' '),
      streams: true,
      config: true,
      stream_leader_only: true,
    };
    const { answers, silent } = await askAll<Jsz>(session, servers, 'JSZ', options);
    const selected = answers.filter(({ data }) => data.account_details?.[0]?.selection);
    findings.push(...streamsOf(selected).flatMap(deadLetters), ...silence('dead-letters', 'dead letters', silent));
  }
  return findings;
}
