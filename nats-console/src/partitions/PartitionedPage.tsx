import { ratesOf, type Sample, useHistory, useSession } from '../nats';
import { partitionsOf } from '../overview/findings';
import { useFindings } from '../overview/use-findings';
import { STREAMS_LINK, StreamLink } from '../streams/links';
import { MissingPage } from '../streams/MissingPage';
import { Card, Chart, formatBytes, formatCount, formatRate, Loaded, Notice, Page, plural, Stat, Stats } from '../ui';
import { usePartitionedStream } from './api';
import { BusiestKeys } from './BusiestKeys';
import { PartitionBadge } from './PartitionBadge';
import { PartitionConsumers } from './PartitionConsumers';
import { PartitionedPublishButton } from './PartitionedPublishButton';
import { PartitionTable } from './PartitionTable';
import { hasLeader, type PartitionedStream, totalsOf } from './partitioned';
import { KEY_HEADER, mappingsOf } from './partitioning';

/** A partition that responds again must not look like a burst of messages, so an incomplete sum is none. */
const receivedBy = (whole: PartitionedStream | null) =>
  whole?.partitions.every(({ exists, info }) => info || !exists) ? totalsOf(whole).received : Number.NaN;

export function PartitionedPage({ stream }: { stream: string }) {
  const query = usePartitionedStream(stream);
  const history = useHistory(`partitioned ${stream}`, query, receivedBy);
  const { data } = query;
  if (data === null) return <MissingPage kind="stream" name={stream} list="/streams" />;
  return (
    <Page
      title={stream}
      description={data && <code>{data.templates.join(' ')}</code>}
      parents={[STREAMS_LINK]}
      badges={data && <PartitionBadge whole={data} />}
      actions={data && <PartitionedPublishButton partitioning={data} />}
    >
      <Findings stream={stream} />
      <Loaded query={query}>{(whole) => whole && <Overview whole={whole} history={history} />}</Loaded>
    </Page>
  );
}

function Findings({ stream }: { stream: string }) {
  const { report } = useFindings({ account: useSession().account, stream });
  return report?.findings
    .filter(({ partitioned_stream }) => partitioned_stream === stream)
    .map((finding) => (
      <Notice key={finding.id} tone={finding.severity === 'problem' ? 'bad' : 'warn'}>
        <strong>{finding.title}.</strong> {partitionsOf(finding)} {finding.cause} {finding.remedy}
      </Notice>
    ));
}

function Overview({ whole, history }: { whole: PartitionedStream; history: Sample<number>[] }) {
  const { messages, bytes } = totalsOf(whole);
  const rates = ratesOf(history, (received) => received).map((rate) => (Number.isNaN(rate) ? null : rate));
  const rate = rates.at(-1);
  const served = whole.partitions.filter(hasLeader).length;
  const answered = whole.partitions.filter(({ info }) => info).length;
  const scope = answered < whole.count ? `In ${answered} of ${whole.count} partitions` : 'In all partitions';
  return (
    <>
      <Stats>
        <Stat label="Messages" value={formatCount(messages)} detail={scope} />
        <Stat label="Size" value={formatBytes(bytes)} detail={scope} />
        <Stat label="New messages" value={typeof rate === 'number' ? formatRate(rate) : '–'} detail={scope} />
        <Stat
          label="Partitions"
          value={served < whole.count ? `${served} of ${whole.count}` : formatCount(whole.count)}
          tone={served < whole.count ? 'bad' : undefined}
          detail={`By ${whole.by ? `{${whole.by}}` : 'message key'}`}
        />
      </Stats>
      {whole.retired && (
        <Notice tone="info">
          The <StreamLink stream={whole.stream} label="retired stream" /> has{' '}
          {plural(whole.retired.state.messages, 'message')} from before the partitions were added.
        </Notice>
      )}
      <PartitionTable whole={whole} />
      <PartitionConsumers whole={whole} />
      <div className="columns">
        <Card title="New messages">
          <Chart label="New messages per second" samples={history} series={{ Stored: rates }} format={formatRate} />
        </Card>
        <BusiestKeys whole={whole} />
      </div>
      <OtherClients whole={whole} />
    </>
  );
}

function OtherClients({ whole }: { whole: PartitionedStream }) {
  const mappings = mappingsOf(whole);
  return (
    <Card title="Publishing from other clients">
      <div className="stack">
        <p>Any client publishes to the stream’s subjects, and the server finds the partition.</p>
        {mappings.length > 0 ? (
          <p>Only nats-server needs this in the account’s mappings:</p>
        ) : (
          <p>The key is the header {KEY_HEADER}, or the subject of a message without it.</p>
        )}
        {mappings.map((mapping) => (
          <code key={mapping}>{mapping}</code>
        ))}
      </div>
    </Card>
  );
}
