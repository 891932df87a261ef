import type { ServerLink } from '../../system/servers/links';
import type { MissingServer, Server, System } from '../../system/servers/system';
import { certificatesOf } from '../../system/servers/varz';
import { formatAgo, formatBytes, formatCount, plural } from '../../ui/format';
import { path } from '../../ui/url';
import { type Finding, listOf, nearLimit, silence, unchecked } from '../findings';

const DAY_MILLIS = 86_400_000;
const PENDING_BYTES_MAX = 8 * 2 ** 20;

export function checkServers(system: System): Finding[] {
  const complete = system.servers.filter(({ name }) => !system.incomplete.includes(name));
  return [
    ...system.missing.map(missing),
    ...system.servers.flatMap((server) => [...health(server), ...limits(server), ...certificates(server)]),
    ...complete.flatMap((server) => [...links(server, system)]),
    ...beyondReach(system),
    ...silence('servers', 'health and links', system.incomplete),
  ];
}

export function aboutServer(name: string, severity: Finding['severity'], what: string, text: string): Finding {
  return { severity, topic: 'servers', title: `Server ${name} ${what}`, text, to: path`/servers/${name}` };
}

function missing({ name, state }: MissingServer): Finding {
  switch (state) {
    case 'down':
      return aboutServer(
        name,
        'problem',
        'is down',
        'Streams with their only replica there are unavailable. Start it, or remove it from JetStream if it is gone for good.',
      );
    case 'unreachable':
      return aboutServer(
        name,
        'problem',
        'is unreachable',
        'Its cluster has no route to it. Start it and check the network, or remove it from the routes.',
      );
    case 'silent':
      return aboutServer(
        name,
        'problem',
        'does not respond',
        'It is still connected. Check its load, its network and its log.',
      );
    case 'left':
      return aboutServer(name, 'warning', 'has left', 'Start it again, unless it was removed on purpose.');
  }
}

function* health({ name, problem, varz }: Server): Generator<Finding> {
  if (problem) {
    yield aboutServer(name, 'problem', 'is unhealthy', `${problem}. Read its log.`);
  }
  if (varz.jetstream?.meta && !varz.jetstream.meta.leader) {
    yield aboutServer(
      name,
      'problem',
      'has no meta leader',
      'Streams cannot be created or changed. Start a majority of the JetStream servers, and check the network between them.',
    );
  }
}

function* limits({ name, varz }: Server): Generator<Finding> {
  const server = { owner: `Server ${name}`, to: path`/servers/${name}` };
  const { config, stats } = varz.jetstream ?? {};
  yield* nearLimit({
    ...server,
    resource: 'connections',
    used: varz.connections,
    max: varz.max_connections,
    format: formatCount,
    advice: 'Raise max_connections, or add a server.',
  });
  if (config && stats) {
    yield* nearLimit({
      ...server,
      resource: 'file storage',
      used: stats.storage,
      max: config.max_storage,
      advice: 'Raise max_file_store, or limit or move streams.',
    });
    yield* nearLimit({
      ...server,
      resource: 'memory storage',
      used: stats.memory,
      max: config.max_memory,
      advice: 'Raise max_memory_store, or limit or move streams.',
    });
  }
}

function* certificates({ name, varz, time }: Server): Generator<Finding> {
  if (
    [varz, varz.cluster, varz.gateway, varz.leaf].some(
      (port) => port?.tls_required && !(Date.parse(port.tls_cert_not_after ?? '') > 0),
    )
  ) {
    yield unchecked(
      'certificates',
      `a certificate of ${name}`,
      'The server reports the expiry only of a cert_file. Check it where it is issued.',
    );
  }
  for (const { port, expires } of certificatesOf(varz)) {
    const days = (Date.parse(expires) - time) / DAY_MILLIS;
    if (days < 30) {
      yield {
        severity: days < 7 ? 'problem' : 'warning',
        topic: 'certificates',
        title: `The ${port} port’s certificate on ${name} ${days < 0 ? 'expired' : 'expires'} ${formatAgo(expires, time)}`,
        text: 'Replace the certificate, and reload the configuration.',
        to: path`/servers/${name}`,
      };
    }
  }
}

function* links({ name, cluster, varz }: Server, system: System): Generator<Finding> {
  const own = system.links.filter(({ from }) => from === name);
  const reaches = (kind: ServerLink['kind'], to: string) => own.some((link) => link.kind === kind && link.to === to);
  const advice = 'Check that the other side runs, and the addresses and credentials.';
  for (const other of system.servers) {
    if (cluster && other.cluster === cluster && other.name > name && !reaches('route', other.name)) {
      yield aboutServer(name, 'problem', `has no route to ${other.name}`, advice);
    }
  }
  for (const gateway of varz.gateway?.gateways ?? []) {
    if (gateway.name !== varz.gateway?.name && !reaches('gateway', gateway.name)) {
      yield aboutServer(name, 'problem', `has no gateway to the cluster ${gateway.name}`, advice);
    }
  }
  const unconnected = own.reduce(
    (rest, link) => rest - (link.kind === 'hub' ? link.connections : 0),
    varz.leaf?.remotes?.length ?? 0,
  );
  if (unconnected > 0) {
    yield aboutServer(name, 'warning', `has ${plural(unconnected, 'leaf node remote')} without a connection`, advice);
  }
  for (const { to, pendingBytes } of own.filter((link) => link.pendingBytes > PENDING_BYTES_MAX)) {
    yield aboutServer(
      name,
      'warning',
      `sends faster than ${to} receives`,
      `${formatBytes(pendingBytes)} are pending. Check the network, and the load there.`,
    );
  }
}

function beyondReach({ servers, links }: System): Finding[] {
  const known = new Set(servers.flatMap(({ name, cluster }) => [name, cluster]));
  const names = links.filter(({ kind, to }) => kind !== 'route' && !known.has(to)).map(({ to }) => to);
  const text =
    'Connected, but not responding in this system account. Use the console there, or share the system account.';
  return names.length > 0 ? [unchecked('servers', listOf(names), text, '/servers')] : [];
}
