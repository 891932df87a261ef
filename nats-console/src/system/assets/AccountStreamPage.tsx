import type { ConsumerInfo, PeerInfo } from '@nats-io/jetstream';
import { useParams } from 'react-router';
import { type Diagnosis, diagnose } from '../../consumers/diagnosis';
import { countMissed } from '../../consumers/missed';
import { CONSUMER_STATES } from '../../consumers/StateBadge';
import { useHistory, useLive } from '../../nats';
import { useFindings } from '../../overview/use-findings';
import {
  Ago,
  Badge,
  Card,
  Chart,
  type Column,
  Empty,
  Facts,
  formatBytes,
  formatCompact,
  formatCount,
  Loaded,
  Notice,
  Page,
  Pager,
  pageOf,
  plural,
  Stat,
  Stats,
  Table,
  useUrlState,
} from '../../ui';
import { askAll, byName, discover } from '../api';
import { serverLink } from '../servers/LinksCard';
import { type Jsz, type StreamReport, streamsOf } from './jsz';

/** What the system account can know of another account's stream. */
export function AccountStreamPage() {
  const { account = '', stream = '' } = useParams();
  const query = useLive(['account-stream', account, stream], async (session) => {
    const options = { account, stream, streams: true, consumer: true, config: true };
    const { answers } = await askAll<Jsz>(session, await discover(session), 'JSZ', options);
    return streamsOf(answers).filter(({ info }) => info.config.name === stream);
  });
  return (
    <Page
      title={stream}
      parents={[{ to: '/', label: 'Overview' }]}
      badges={<Badge>Read-only</Badge>}
      description={`To see its messages or to change it, sign in as a user of the account ${query.data?.[0]?.account?.name ?? account}.`}
    >
      <Loaded query={query}>
        {(reports) =>
          reports.length === 0 ? (
            <Empty title="No server reports this stream">It was deleted, or all of its servers are down.</Empty>
          ) : (
            reports.map((report) => <Report key={report.info.created} report={report} />)
          )
        }
      </Loaded>
    </Page>
  );
}

function Report({ report: { account, info, consumers } }: { report: StreamReport }) {
  const { config, state, cluster, mirror, sources = [] } = info;
  const [{ consumer, page }, update] = useUrlState({ consumer: '', page: '1' });
  const findings = useFindings({ account: account?.id, stream: config.name });
  const chosen = consumers.find(({ name }) => name === consumer);
  const columns: Column<ConsumerInfo>[] = [
    {
      title: 'Consumer',
      cell: ({ name }) => (
        <button type="button" className="link" onClick={() => update({ consumer: name })}>
          {name}
        </button>
      ),
    },
    { title: 'State', kind: 'fill', cell: (each) => diagnose(each, findings).sentence },
    { title: 'To deliver', kind: 'number', cell: (each) => formatCount(each.num_pending) },
    { title: 'Unacknowledged', kind: 'number', optional: true, cell: (each) => formatCount(each.num_ack_pending) },
    { title: 'Redelivered', kind: 'number', optional: true, cell: (each) => formatCount(each.num_redelivered) },
    { title: 'Missed', kind: 'number', optional: true, cell: (each) => formatCount(countMissed(each)) },
  ];
  const origins = mirror ? [mirror] : sources;
  return (
    <>
      <Stats>
        <Stat
          label="Messages"
          value={formatCount(state.messages)}
          detail={config.max_msgs > 0 && `of ${formatCount(config.max_msgs)}`}
        />
        <Stat
          label="Size"
          value={formatBytes(state.bytes)}
          detail={config.max_bytes > 0 && `of ${formatBytes(config.max_bytes)}`}
        />
        <Stat label="Consumers" value={formatCount(state.consumer_count)} />
        <Stat label="Last message" value={<Ago time={state.last_ts} />} />
      </Stats>
      {chosen && <ConsumerCard diagnosis={diagnose(chosen, findings)} info={chosen} />}
      {consumers.length > 0 && (
        <Card title="Consumers">
          <Table
            label="Consumers"
            columns={columns}
            rows={pageOf(consumers.toSorted(byName), page)}
            rowKey={({ name }) => name}
          />
          <Pager page={page} total={consumers.length} onChange={(next) => update({ page: next })} />
        </Card>
      )}
      <div className="columns">
        <Card title="Configuration">
          <Facts
            facts={{
              Description: config.description,
              Subjects: config.subjects && <code>{config.subjects.join(' ')}</code>,
              Retention: config.retention,
              Storage: config.storage,
              Replicas: config.num_replicas,
              [mirror ? 'Mirror of' : 'Sources']: origins
                .map(({ name, lag, error }) => `${name} (${error?.description ?? `${plural(lag, 'message')} behind`})`)
                .join(', '),
            }}
          />
        </Card>
        <Card title="Replicas">
          <Facts
            facts={{
              Leader: cluster?.leader ? serverLink(cluster.leader) : <Badge tone="bad">None</Badge>,
              Followers: cluster?.replicas?.map((peer) => <Follower key={peer.name} peer={peer} />),
            }}
          />
        </Card>
      </div>
    </>
  );
}

function Follower({ peer }: { peer: PeerInfo }) {
  const online = peer.current ? (
    <Badge tone="good">Current</Badge>
  ) : (
    <Badge tone="warn">Behind by {formatCount(peer.lag ?? 0)}</Badge>
  );
  return (
    <div>
      {serverLink(peer.name)} {peer.offline ? <Badge tone="bad">Offline</Badge> : online}
    </div>
  );
}

function ConsumerCard({ info, diagnosis }: { info: ConsumerInfo; diagnosis: Diagnosis }) {
  const samples = useHistory(
    `account-consumer ${info.name} ${info.created}`,
    { data: info, dataUpdatedAt: Date.parse(info.ts ?? '') },
    (each) => each,
  );
  const { state, sentence, advice } = diagnosis;
  const series = {
    'To deliver': samples.map(({ value }) => value.num_pending),
    Unacknowledged: samples.map(({ value }) => value.num_ack_pending),
  };
  return (
    <Card title={`Consumer ${info.name}`}>
      <Notice tone={CONSUMER_STATES[state].tone}>
        {sentence} {advice}
      </Notice>
      <Chart label="Backlog in messages" samples={samples} series={series} format={formatCompact} />
    </Card>
  );
}
