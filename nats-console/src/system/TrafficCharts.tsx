import type { Sample } from '../nats';
import { Card, Chart, formatBytes, formatRate } from '../ui';
import { useTrafficOfLastHour } from './history';
import type { Traffic } from './traffic';

export const formatByteRate = (bytes: number) => `${formatBytes(bytes)}/s`;

export function TrafficCharts({ server, samples: live }: { server?: string; samples: Sample<{ rates?: Traffic }>[] }) {
  const samples = useTrafficOfLastHour(server, live);
  const series = (unit: 'msgs' | 'bytes') => ({
    'From clients': samples.map(({ value }) => value.rates?.[`in_${unit}`] ?? null),
    'To clients': samples.map(({ value }) => value.rates?.[`out_${unit}`] ?? null),
  });
  return (
    <div className="columns">
      <Card title="Messages">
        <Chart label="Messages per second" samples={samples} series={series('msgs')} format={formatRate} />
      </Card>
      <Card title="Data">
        <Chart
          label="Bytes per second"
          samples={samples}
          series={series('bytes')}
          format={formatByteRate}
          steps="binary"
        />
      </Card>
    </div>
  );
}
