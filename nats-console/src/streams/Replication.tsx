import type { PeerInfo, StreamInfo, StreamSourceInfo } from '@nats-io/jetstream';
import { hasLeader } from '../partitions/partitioned';
import { Badge, Card, type Column, formatCount, formatNanos, Notice, plural, Table } from '../ui';
import { apiSubject } from './api';
import { StreamLink } from './links';
import { RemovePeerButton, StepDownButton } from './PeerActions';

type Replica = PeerInfo & { isLeader?: boolean };
type Origin = StreamSourceInfo & { external?: { api: string }; filter_subject?: string };

function replicasOf({ cluster }: StreamInfo): Replica[] {
  const leader = cluster?.leader
    ? [{ name: cluster.leader, isLeader: true, current: true, offline: false, active: 0, lag: 0 }]
    : [];
  return [...leader, ...(cluster?.replicas ?? [])];
}

export function ReplicaBadge({ info }: { info: StreamInfo }) {
  if (!hasLeader({ info })) return <Badge tone="bad">No leader</Badge>;
  const current = replicasOf(info).filter((replica) => replica.current && !replica.offline).length;
  const wanted = info.config.num_replicas;
  if (info.cluster && current < wanted) return <Badge tone="warn">{`${current} of ${wanted} current`}</Badge>;
  return <Badge tone={wanted > 1 ? 'good' : 'neutral'}>{plural(wanted, 'replica')}</Badge>;
}

function replicaState({ isLeader, offline, current }: Replica) {
  if (isLeader) return <Badge tone="info">Leader</Badge>;
  if (offline) return <Badge tone="bad">Offline</Badge>;
  return current ? <Badge tone="good">Current</Badge> : <Badge tone="warn">Catching up</Badge>;
}

const lastSeen = ({ active }: { active: number }) => (active > 0 ? `${formatNanos(active)} ago` : '–');

const REPLICA_COLUMNS: Column<Replica>[] = [
  { title: 'Server', cell: ({ name }) => name },
  { title: 'State', cell: replicaState },
  { title: 'Lag', kind: 'number', cell: ({ lag, offline }) => (offline ? 'unknown' : formatCount(lag ?? 0)) },
  { title: 'Last seen', kind: 'number', optional: true, cell: lastSeen },
];

const filtersOf = (origin: Origin) =>
  origin.subject_transforms?.map(({ src, dest }) => (dest ? `${src} → ${dest}` : src)).join(', ') ??
  origin.filter_subject ??
  '>';

const ORIGIN_COLUMNS: Column<Origin>[] = [
  {
    title: 'Stream',
    cell: ({ name, external }) => (external ? `${name} at ${external.api}` : <StreamLink stream={name} />),
  },
  { title: 'Subjects', kind: 'fill', cell: (origin) => <code>{filtersOf(origin)}</code> },
  {
    title: 'Lag',
    kind: 'number',
    cell: ({ lag, active, error }) => (error || active < 0 ? 'unknown' : formatCount(lag)),
  },
  { title: 'Last seen', kind: 'number', optional: true, cell: lastSeen },
];

function Replicas({ info }: { info: StreamInfo }) {
  const { name: stream, num_replicas } = info.config;
  const leader = info.cluster?.leader;
  const removal: Column<Replica> = {
    title: 'Actions',
    kind: 'number',
    cell: ({ name }) => (
      <RemovePeerButton subject={apiSubject('STREAM.PEER.REMOVE', stream)} group={stream} peer={name}>
        Another server of the cluster takes its place and copies the stream. Without such a server, nothing changes.
      </RemovePeerButton>
    ),
  };
  const isReplicated = num_replicas > 1;
  return (
    <Card
      title="Replicas"
      actions={
        isReplicated &&
        leader && (
          <StepDownButton subject={apiSubject('STREAM.LEADER.STEPDOWN', stream)} group={stream} leader={leader} />
        )
      }
    >
      <Table
        label="Replicas"
        columns={isReplicated ? [...REPLICA_COLUMNS, removal] : REPLICA_COLUMNS}
        rows={replicasOf(info)}
        rowKey={({ name }) => name}
      />
    </Card>
  );
}

export function Replication({ info }: { info: StreamInfo }) {
  const origins: Origin[] = info.mirror ? [info.mirror] : (info.sources ?? []);
  const keyOf = (origin: Origin) => `${origin.name} ${origin.external?.api} ${filtersOf(origin)}`;
  const mirrors = info.mirror ? [] : (info.alternates ?? []).filter(({ name }) => name !== info.config.name);
  return (
    <div className="stack">
      <Replicas info={info} />
      {origins.length > 0 && (
        <Card title={info.mirror ? 'Mirror of' : 'Sources'}>
          {origins
            .filter(({ error }) => error)
            .map((origin) => (
              <Notice key={keyOf(origin)} tone="bad">
                {origin.name}: {origin.error?.description}. Check that the stream exists and can be reached.
              </Notice>
            ))}
          <Table label="Origins" columns={ORIGIN_COLUMNS} rows={origins} rowKey={keyOf} />
        </Card>
      )}
      {mirrors.length > 0 && (
        <Card title="Mirrored by">
          <div className="row">
            {mirrors.map(({ name }) => (
              <StreamLink key={name} stream={name} />
            ))}
          </div>
        </Card>
      )}
    </div>
  );
}
