import { ServerOff } from 'lucide-react';
import { Link, useParams } from 'react-router';
import { useHistory, useLive, useSession } from '../../nats';
import { RemovePeerButton, StepDownButton } from '../../streams/PeerActions';
import {
  Ago,
  Card,
  Chart,
  Empty,
  ErrorNotice,
  Facts,
  formatBytes,
  formatCount,
  Loaded,
  Notice,
  Page,
  path,
  plural,
  Stat,
  Stats,
} from '../../ui';
import { askAll } from '../api';
import type { Jsz } from '../assets/jsz';
import { useLastHour } from '../history';
import { TrafficCharts } from '../TrafficCharts';
import { LinksCard, serverLink } from './LinksCard';
import { OperationsCard } from './OperationsCard';
import { ServerBadges } from './ServerBadges';
import { isMetaLeader, type MissingServer, type Server, type System, useSystem } from './system';
import { useProblems } from './use-problems';
import { VitalsCard } from './VitalsCard';
import { certificatesOf } from './varz';

const PROBLEMS_MAX = 5;
const formatPercent = (percent: number) => `${formatCount(percent)}%`;

export function ServerPage() {
  const { name = '' } = useParams();
  const query = useSystem();
  const server = query.data?.servers.find((each) => each.name === name);
  const known = server ?? query.data?.missing.find((each) => each.name === name);
  return (
    <Page
      title={name}
      parents={[{ to: '/servers', label: 'Servers' }]}
      badges={known && <ServerBadges server={known} />}
      actions={known && <MetaActions server={known} />}
    >
      <Loaded query={query}>
        {(system) => (
          <>
            {server ? (
              <Running server={server} loadedAt={query.dataUpdatedAt} />
            ) : (
              <Absent name={name} system={system} />
            )}
            <LinksCard links={system.links.filter(({ from, to }) => (server ? from : to) === name)} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function MetaActions({ server }: { server: Server | MissingServer }) {
  const group = 'the JetStream cluster';
  if (!useSession().isSystem) return null;
  if ('varz' in server) {
    return (
      isMetaLeader(server) && (
        <StepDownButton subject="$JS.API.META.LEADER.STEPDOWN" group={group} leader={server.name} />
      )
    );
  }
  return (
    server.state === 'down' && (
      <RemovePeerButton subject="$JS.API.SERVER.REMOVE" group={group} peer={server.name}>
        Do this only if the server will not return. Other servers take over its replicas; a stream that only it has
        stored is lost.
      </RemovePeerButton>
    )
  );
}

function Absent({ name, system }: { name: string; system: System }) {
  const isForeign = system.links.some(({ kind, to }) => to === name && kind !== 'route');
  return (
    <Card>
      {isForeign ? (
        <Empty icon={ServerOff} title="This server does not share the system account">
          Open its own console, or add a leaf node remote for the system account.
        </Empty>
      ) : (
        <Empty icon={ServerOff} title="No server of this name responds">
          Check that it runs and can reach the other servers, and read its log. It appears here when it is back.
        </Empty>
      )}
    </Card>
  );
}

function Running({ server, loadedAt }: { server: Server; loadedAt: number }) {
  const { name, varz, rates } = server;
  const samples = useHistory(`server ${name}`, { data: varz, dataUpdatedAt: loadedAt }, ({ cpu, mem }) => ({
    cpu,
    mem,
    rates,
  }));
  const load = useLastHour(
    { server: name },
    samples.map(({ time, value }) => ({ time, value: [value.cpu, value.mem] })),
    (values) => values.slice(-2),
  );
  const problems = useProblems(server);
  const operations = useJsz(server).data?.answers[0]?.data.operations ?? [];
  return (
    <>
      {problems.map((problem) => (
        <Notice key={problem} tone="bad">
          {problem}
        </Notice>
      ))}
      <Stats>
        <Stat
          label="Clients"
          value={formatCount(varz.connections)}
          detail={<Link to={path`/connections?server=${name}`}>Show connections</Link>}
        />
        <Stat label="Subscriptions" value={formatCount(varz.subscriptions)} detail="with the server’s own" />
        <Stat label="Slow consumers" value={formatCount(varz.slow_consumers)} detail="since the start" />
        <Stat
          label="CPU"
          value={formatPercent(varz.cpu)}
          detail={`of ${formatPercent(100 * varz.cores)} on ${plural(varz.cores, 'core')}`}
        />
      </Stats>
      {varz.vitals && <VitalsCard vitals={varz.vitals} />}
      <TrafficCharts server={name} samples={samples} />
      <div className="columns">
        <Card title="CPU">
          <Chart
            label="CPU use"
            samples={load}
            series={{ 'Of one core': load.map(({ value: [cpu = 0] }) => cpu) }}
            format={formatPercent}
          />
        </Card>
        <Card title="Memory">
          <Chart
            label="Memory use"
            samples={load}
            series={{ Resident: load.map(({ value: [, mem = 0] }) => mem) }}
            format={formatBytes}
            steps="binary"
          />
        </Card>
      </div>
      <div className="columns">
        <Details server={server} />
        <JetStreamCard server={server} />
      </div>
      <OperationsCard operations={operations} />
    </>
  );
}

function Details({ server: { id, cluster, varz } }: { server: Server }) {
  const certificates = certificatesOf(varz).map(({ port, expires }) => [
    `Certificate of the ${port} port expires`,
    <Ago key={port} time={expires} />,
  ]);
  return (
    <Card title="Details">
      <Facts
        facts={{
          Version: varz.product ?? `nats-server ${varz.version}`,
          Runtime: varz.go,
          Address: `${varz.host}:${varz.port}`,
          Cluster: cluster,
          Tags: varz.tags?.join(', '),
          Started: <Ago time={varz.start} />,
          'Configuration loaded': <Ago time={varz.config_load_time} />,
          'Max. connections': formatCount(varz.max_connections),
          'Max. payload': formatBytes(varz.max_payload),
          ...Object.fromEntries(certificates),
          ID: <code>{id}</code>,
        }}
      />
    </Card>
  );
}

function useJsz(server: Server) {
  return useLive(['jsz', server.id], (session) => askAll<Jsz>(session, [server], 'JSZ', { disk: true }), {
    enabled: Boolean(server.varz.jetstream?.config),
    refreshMillis: 10_000,
  });
}

function JetStreamCard({ server }: { server: Server }) {
  const { config, stats, meta } = server.varz.jetstream ?? {};
  const query = useJsz(server);
  const jsz = query.data?.answers[0]?.data;
  if (!config || !stats) return null;
  return (
    <Card title="JetStream">
      <ErrorNotice error={query.error} />
      {jsz?.problems?.slice(0, PROBLEMS_MAX).map(({ error, detail }) => (
        <Notice key={`${error}${detail}`} tone="warn">
          {error}. {detail}
        </Notice>
      ))}
      <Facts
        facts={{
          'Meta leader': meta && (meta.leader ? serverLink(meta.leader) : 'None'),
          Domain: config.domain,
          'Replicas here': jsz && `${plural(jsz.streams, 'stream')}, ${plural(jsz.consumers, 'consumer')}`,
          Messages: jsz && formatCount(jsz.messages),
          'File storage': `${formatBytes(stats.storage)} of ${formatBytes(config.max_storage)}, ${formatBytes(stats.reserved_storage)} reserved`,
          'Memory storage': `${formatBytes(stats.memory)} of ${formatBytes(config.max_memory)}`,
          'Free on the disk': jsz?.disk && formatBytes(jsz.disk.free_bytes),
          API: `${plural(stats.api.total, 'request')}, ${plural(stats.api.errors, 'error')}`,
          Directory: <code>{config.store_dir}</code>,
        }}
      />
    </Card>
  );
}
