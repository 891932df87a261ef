import { byName } from '../api';
import { combine, distinct, type ServerLink } from './links';
import type { System } from './system';

export const NODE = { width: 148, height: 52 };
const PADDING = 20;
const TITLE = 22;
const GAP = 150;
const ARC = 60;
const LEAF_DISTANCE = 100;
const LEAF_WIDTH = NODE.width + PADDING;
const LEAVES_MAX = 6;

interface Point {
  x: number;
  y: number;
}

/** A server, by its center. */
export interface Place extends Point {
  name: string;
  /** For a server below the clusters, its link to one. */
  uplink?: ServerLink;
}

/** A cluster, by its upper left corner. */
interface Box extends Point {
  name: string;
  width: number;
  height: number;
  places: Place[];
}

export interface Edge {
  link: ServerLink;
  path: string;
  label?: Point;
}

/** Clusters side by side, each with its servers in a ring, and leaf nodes below. Positions depend only on names, so nothing jumps. */
export function layOut(system: System) {
  const links = distinct(system.links);
  const uplinks = combine(outerLinks(system, links), ({ to }) => to);
  const boxes = placeClusters(clustersOf(system, new Set(uplinks.map(({ to }) => to))));
  const boxOf = (server: string) => boxes.find(({ places }) => places.some(({ name }) => name === server));
  const bottom = Math.max(0, ...boxes.map(({ y, height }) => y + height));
  const leaves = placeLeaves(uplinks, boxOf, bottom + LEAF_DISTANCE);
  return {
    boxes,
    places: [...boxes.flatMap(({ places }) => places), ...leaves.map(({ place }) => place)],
    edges: [
      ...boxes.flatMap((box) => routesIn(box, links)),
      ...betweenClusters(boxes, boxOf, links),
      ...leaves.map(({ edge }) => edge),
    ],
    hiddenLeaves: uplinks.length - leaves.length,
    width: Math.max(
      0,
      ...boxes.map(({ x, width }) => x + width),
      ...leaves.map(({ place }) => place.x + NODE.width / 2),
    ),
    height: bottom + (leaves.length > 0 ? LEAF_DISTANCE + NODE.height / 2 : 0),
  };
}

/** The links to leaf nodes and hubs behind which no further servers are known. */
function outerLinks(system: System, links: ServerLink[]): ServerLink[] {
  const inner = new Set(system.links.filter(({ kind }) => kind !== 'hub').map(({ from }) => from));
  return links.filter(({ kind, to }) => (kind === 'leaf' || kind === 'hub') && !inner.has(to));
}

function clustersOf({ servers, missing, links }: System, outer: Set<string>) {
  const members = [...servers, ...missing].filter(({ name }) => !outer.has(name)).sort(byName);
  const names = [
    ...members.map(({ cluster = '' }) => cluster),
    ...links.filter(({ kind }) => kind === 'gateway').map(({ to }) => to),
  ];
  return [...new Set(names)].sort().map((name) =>
    ringOf(
      name,
      members.filter(({ cluster = '' }) => cluster === name),
    ),
  );
}

function ringOf(name: string, members: { name: string }[]): Box {
  const count = members.length;
  const radius = count < 2 ? 0 : (count === 2 ? 72 : 84) / Math.sin(Math.PI / count);
  const places = members.map((member, i) => {
    const angle = (2 * Math.PI * i) / count;
    return { name: member.name, x: -1.8 * radius * Math.sin(angle), y: -radius * Math.cos(angle) };
  });
  const halfWidth = Math.max(0, ...places.map(({ x }) => x)) + NODE.width / 2 + PADDING;
  const top = -radius - NODE.height / 2 - PADDING - TITLE;
  const bottom = Math.max(0, ...places.map(({ y }) => y)) + NODE.height / 2 + PADDING;
  return { name, places, x: -halfWidth, y: top, width: 2 * halfWidth, height: bottom - top };
}

function placeClusters(rings: Box[]): Box[] {
  const height = Math.max(...rings.map((ring) => ring.height));
  const y = ARC * Math.max(0, rings.length - 2);
  let next = 0;
  return rings.map((ring) => {
    const x = next;
    next += ring.width + GAP;
    const down = y - ring.y + (height - ring.height) / 2;
    return {
      ...ring,
      x,
      y,
      height,
      places: ring.places.map((place) => ({ ...place, x: place.x + x - ring.x, y: place.y + down })),
    };
  });
}

function routesIn({ places }: Box, links: ServerLink[]): Edge[] {
  return links.flatMap((link) => {
    const [from, to] = [link.from, link.to].map((end) => places.find(({ name }) => name === end));
    if (link.kind === 'gateway' || !from || !to) return [];
    // The labels of diagonals would cover each other.
    const areNeighbors = [1, places.length - 1].includes(Math.abs(places.indexOf(from) - places.indexOf(to)));
    return areNeighbors ? straight(link, from, to) : { ...straight(link, from, to), label: undefined };
  });
}

function betweenClusters(boxes: Box[], boxOf: (server: string) => Box | undefined, links: ServerLink[]): Edge[] {
  const endsOf = ({ kind, from, to }: ServerLink) =>
    boxes.filter((box) => box === boxOf(from) || (kind === 'gateway' ? box.name === to : box === boxOf(to)));
  return combine(links, (link) => String(endsOf(link).map(({ x }) => x))).flatMap((link) => {
    const [left, right] = endsOf(link);
    if (!left || !right) return [];
    const skipped = boxes.indexOf(right) - boxes.indexOf(left) - 1;
    if (skipped === 0) {
      const y = left.y + left.height / 2;
      return straight(link, { x: left.x + left.width, y }, { x: right.x, y });
    }
    const [from, to, top] = [centerOf(left), centerOf(right), left.y - ARC * skipped];
    return {
      link,
      path: `M${from},${left.y} C${from},${top} ${to},${top} ${to},${left.y}`,
      label: { x: (from + to) / 2, y: left.y - 0.75 * ARC * skipped },
    };
  });
}

function placeLeaves(uplinks: ServerLink[], boxOf: (server: string) => Box | undefined, y: number) {
  const shown = uplinks
    .flatMap((link) => {
      const box = boxOf(link.from);
      return box ? { name: link.to, link, box } : [];
    })
    .sort((a, b) => a.box.x - b.box.x || byName(a, b))
    .slice(0, LEAVES_MAX);
  let x = NODE.width / 2 - LEAF_WIDTH;
  return shown.map(({ name, link, box }) => {
    const siblings = shown.filter((other) => other.box === box).length - 1;
    x = Math.max(x + LEAF_WIDTH, centerOf(box) - (siblings * LEAF_WIDTH) / 2);
    const place: Place = { name, x, y, uplink: link };
    const path = `M${centerOf(box)},${box.y + box.height} v16 H${x} V${y}`;
    return { place, edge: { link, path, label: { x, y: y - NODE.height - 4 } } };
  });
}

const centerOf = (box: Box) => box.x + box.width / 2;

function straight(link: ServerLink, from: Point, to: Point): Edge {
  return {
    link,
    path: `M${from.x},${from.y} L${to.x},${to.y}`,
    label: { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 },
  };
}
