import { Link } from 'react-router';
import { formatCompact, formatNanos, formatRate, path, plural } from '../../ui';
import { type Edge, layOut, NODE, type Place } from './layout';
import { MISSING_LABELS, type System } from './system';
import { useProblems } from './use-problems';

/** The lines are SVG and the texts are HTML, so that long names are cut and links behave as everywhere. */
export function Topology({ system }: { system: System }) {
  const { boxes, places, edges, hiddenLeaves, width, height } = layOut(system);
  return (
    <figure className="topology" aria-label="Topology">
      <div className="topology-scroll">
        <div style={{ width, height }}>
          {boxes.map((box) => (
            <div
              key={box.name}
              className="topology-cluster truncate"
              style={{ left: box.x, top: box.y, width: box.width, height: box.height }}
            >
              {box.name && `Cluster ${box.name}`}
            </div>
          ))}
          <svg width={width} height={height} aria-hidden="true">
            {edges.map((edge) => (
              <path
                key={edge.link.id}
                d={edge.path}
                data-link={edge.link.kind}
                strokeWidth={1.25 + Math.log10(1 + (edge.link.messageRate ?? 0)) / 1.5}
              />
            ))}
          </svg>
          {edges.map((edge) => (
            <EdgeLabel key={edge.link.id} {...edge} />
          ))}
          {places.map((place) => (
            <ServerNode key={place.name} place={place} system={system} />
          ))}
        </div>
      </div>
      {edges.length > 0 && (
        <figcaption className="row muted">
          <span data-link="route">Route</span>
          <span data-link="gateway">Gateway</span>
          <span data-link="leaf">Leaf node</span>
          <span>Messages per second · round trip</span>
          {hiddenLeaves > 0 && <span>The table of links has {plural(hiddenLeaves, 'more leaf node')}.</span>}
        </figcaption>
      )}
    </figure>
  );
}

function EdgeLabel({ link, label }: Edge) {
  const figures = [
    link.messageRate !== undefined && formatRate(link.messageRate),
    link.rttNanos && formatNanos(link.rttNanos),
  ].filter(Boolean);
  return (
    label &&
    figures.length > 0 && (
      <span className="topology-label" style={{ left: label.x, top: label.y }} aria-hidden="true">
        {figures.join(' · ')}
      </span>
    )
  );
}

function ServerNode({ place: { name, x, y, uplink }, system }: { place: Place; system: System }) {
  const server = system.servers.find((each) => each.name === name);
  const missing = system.missing.find((each) => each.name === name);
  const clients =
    server && `${formatCompact(server.varz.connections)} ${server.varz.connections === 1 ? 'client' : 'clients'}`;
  const role = uplink && `${uplink.kind === 'hub' ? 'Hub' : 'Leaf'} of ${uplink.from}`;
  const problems = useProblems(server);
  const trouble = missing ? MISSING_LABELS[missing.state] : problems.length > 0 ? 'Unhealthy' : undefined;
  return (
    <Link
      to={path`/servers/${name}`}
      title={name}
      className="topology-server"
      data-tone={trouble ? 'bad' : server ? 'good' : 'neutral'}
      style={{ left: x, top: y, ...NODE }}
    >
      <strong className="truncate">{name}</strong>
      <small className="truncate">
        {trouble || role || clients}
        {!trouble && !role && server?.rates && ` · ${formatRate(server.rates.in_msgs + server.rates.out_msgs)}`}
      </small>
    </Link>
  );
}
