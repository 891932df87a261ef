import type { ConsumerInfo } from '@nats-io/jetstream';
import { Link } from 'react-router';
import { ratesOf, type Sample } from '../nats';
import { useLastHour } from '../system/history';
import {
  Ago,
  Card,
  Chart,
  type Column,
  Facts,
  formatCompact,
  formatCount,
  formatNanos,
  formatRate,
  formatTime,
  path,
  Stat,
  Stats,
  Table,
} from '../ui';
import { hasDelivered, mayHaveAcks } from './activity';
import { ackLimitOf } from './diagnosis';
import { countMissed, describeCause, type Missed, missedOf } from './missed';

const MISSED_COLUMNS: Column<Missed>[] = [
  { title: 'Cause', kind: 'fill', cell: ({ cause }) => describeCause(cause) },
  { title: 'Messages', kind: 'number', cell: ({ count }) => formatCount(count) },
  { title: 'First', optional: true, cell: ({ first }) => <Ago time={first} /> },
  { title: 'Last', cell: ({ last }) => <Ago time={last} /> },
];

export function ConsumerOverview({ info, history }: { info: ConsumerInfo; history: Sample<ConsumerInfo>[] }) {
  const { config } = info;
  const { max_deliver: deliveries = -1 } = config;
  const limit = ackLimitOf(info).count;
  const { in_force: inForce } = info as { in_force?: { dead_letter?: string } };
  const deadLetters = inForce?.dead_letter;
  const missed = countMissed(info);
  const samples = useLastHour(
    { stream: info.stream_name, consumer: info.name },
    history.map(({ time, value }) => ({
      time,
      value: [value.num_pending, value.num_ack_pending, value.delivered.consumer_seq],
    })),
  );
  const lag = {
    'To deliver': samples.map(({ value: [pending = 0] }) => pending),
    'Ack pending': samples.map(({ value: [, ackPending = 0] }) => ackPending),
  };
  return (
    <>
      <Stats>
        <Stat
          label="To deliver"
          value={formatCount(info.num_pending)}
          detail={info.num_pending > 0 && <Link to={nextMessagesPath(info)}>Show in the stream</Link>}
        />
        <Stat
          label="Ack pending"
          value={formatCount(info.num_ack_pending)}
          detail={limit > 0 && `of ${formatCount(limit)}`}
          tone={limit > 0 && info.num_ack_pending >= limit ? 'warn' : undefined}
        />
        <Stat label="Redelivered" value={formatCount(info.num_redelivered)} />
        {config.deliver_subject ? (
          <Stat label="Subscriber" value={info.push_bound ? 'Connected' : 'None'} />
        ) : (
          <Stat label="Waiting pulls" value={formatCount(info.num_waiting)} />
        )}
        {missed > 0 && <Stat label="Missed" value={formatCount(missed)} tone="warn" />}
      </Stats>
      {missed > 0 && (
        <Card title="Missed messages">
          <Table label="Missed messages" columns={MISSED_COLUMNS} rows={missedOf(info)} rowKey={({ cause }) => cause} />
        </Card>
      )}
      <div className="columns">
        <Card title="Lag in messages">
          <Chart label="Lag over time" samples={samples} series={lag} format={formatCompact} />
        </Card>
        <Card title="Deliveries">
          <Chart
            label="Deliveries per second"
            samples={samples}
            series={{ Delivered: ratesOf(samples, ([, , deliveries = 0]) => deliveries) }}
            format={formatRate}
          />
        </Card>
      </div>
      <div className="columns">
        <Card title="Progress">
          <Facts
            facts={{
              'Delivered up to': info.delivered.stream_seq > 0 && `#${info.delivered.stream_seq}`,
              'Last delivery': <Ago time={info.delivered.last_active} isUnknown={hasDelivered(info)} />,
              'Acknowledged up to': info.ack_floor.stream_seq > 0 && `#${info.ack_floor.stream_seq}`,
              'Last ack': <Ago time={info.ack_floor.last_active} isUnknown={mayHaveAcks(info)} />,
              'Paused until': info.paused && config.pause_until && formatTime(config.pause_until),
              Leader: info.cluster?.leader,
              Created: formatTime(info.created),
            }}
          />
        </Card>
        <Card title="Details">
          <Facts
            facts={{
              Type: `${config.durable_name ? 'Durable' : 'Ephemeral'}, ${config.deliver_subject ? `push to ${config.deliver_subject}` : 'pull'}`,
              Subjects: <code>{filtersOf(info).join(' ')}</code>,
              'Ack policy': config.ack_policy,
              'Ack wait':
                config.backoff?.map(formatNanos).join(', ') ?? (config.ack_wait && formatNanos(config.ack_wait)),
              'Max deliveries': deliveries > 0 ? deliveries : 'No limit',
              'Dead letters': deadLetters && <Link to="/dead-letters">{deadLetters}</Link>,
            }}
          />
        </Card>
      </div>
    </>
  );
}

function filtersOf({ config }: ConsumerInfo): string[] {
  return config.filter_subjects ?? [config.filter_subject ?? '>'];
}

function nextMessagesPath(info: ConsumerInfo): string {
  const filters = filtersOf(info);
  const subject = filters.length === 1 ? filters.join() : '';
  return path`/streams/${info.stream_name}?tab=messages&order=oldest&from=${info.delivered.stream_seq + 1}&subject=${subject}`;
}
