import { Ago, Badge, Card, type Column, Facts, formatBytes, formatCount, formatNanos, Table } from '../../ui';
import type { LostLink, Timings, Vitals } from './varz';

/** A sync that is under way is worth a mention from here on. */
const RUNNING_NANOS_MIN = 1e9;

const COLUMNS: Column<LostLink>[] = [
  { title: 'Lost link', cell: ({ kind, server, flapping }) => sign(`${kind} to ${server}`, flapping && 'Flapping') },
  { title: 'Last reason', kind: 'fill', optional: true, cell: ({ reason }) => reason },
  { title: 'Times', kind: 'number', cell: ({ lost }) => formatCount(lost) },
  { title: 'Last', cell: ({ last }) => <Ago time={last} /> },
];

/** Shows what the server has measured and concluded. Nothing is judged here. */
export function VitalsCard({ vitals: { heap, disk, commits, links, clock } }: { vitals: Vitals }) {
  const otherClocks = (clock?.peers ?? []).map(({ server, offset, wrong }) => [
    `Clock of ${server}`,
    sign(describeOffset(offset, 'this server'), wrong && 'Wrong'),
  ]);
  return (
    <Card title="Vital signs">
      <Facts
        facts={{
          'Disk syncs': disk && sign(describeTimings(disk.syncs), disk.slow && 'Slow'),
          'Unfinished sync': disk && disk.running >= RUNNING_NANOS_MIN && `for ${formatNanos(disk.running)}`,
          'Failed writes': disk && formatCount(disk.failures),
          'Write error': disk?.write_error && sign(disk.write_error, 'Not writable'),
          Commits: commits && describeTimings(commits),
          'Heap after a collection': sign(
            heap.live > 0 ? `${formatBytes(heap.live)} of ${formatBytes(heap.max)}` : 'not measured yet',
            heap.full && 'Full',
          ),
          Clock: clock && sign(describeOffset(clock.offset, 'the majority'), clock.wrong && 'Wrong'),
          ...Object.fromEntries(otherClocks),
          'Links lost since the start': links && describeLosses(links.lost),
        }}
      />
      {links && links.recent.length > 0 && (
        <Table
          label="Lost links"
          columns={COLUMNS}
          rows={links.recent}
          rowKey={({ kind, server }) => `${kind} ${server}`}
        />
      )}
    </Card>
  );
}

function sign(text: string, alarm: string | false) {
  return (
    <>
      {text} {alarm && <Badge tone="bad">{alarm}</Badge>}
    </>
  );
}

function describeTimings({ mean, max }: Timings): string {
  return max > 0 ? `${formatNanos(mean)} on average, ${formatNanos(max)} at most` : 'none lately';
}

function describeOffset(nanos: number, reference: string): string {
  return nanos === 0
    ? `agrees with ${reference}`
    : `${formatNanos(Math.abs(nanos))} ${nanos > 0 ? 'ahead of' : 'behind'} ${reference}`;
}

function describeLosses(byKind: Record<string, number>): string {
  const lost = Object.entries(byKind).filter(([, count]) => count > 0);
  return lost.map(([kind, count]) => `${kind}: ${formatCount(count)}`).join(', ') || 'none';
}
