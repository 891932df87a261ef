import type { StreamInfo } from '@nats-io/jetstream';
import { Trash2 } from 'lucide-react';
import { Fragment, type ReactNode } from 'react';
import { Link, useNavigate } from 'react-router';
import { ActionButton, Ago, Badge, formatBytes, formatNanos, Loaded, Page, path, Stat, Stats } from '../ui';
import { type Bucket, KINDS, streamOf, useBucketInfo } from './bucket';

/** What the pages of both kinds of bucket share. */
export function BucketPage({
  bucket,
  actions,
  children,
}: {
  bucket: Bucket;
  actions: ReactNode;
  children: (info: StreamInfo) => ReactNode;
}) {
  const query = useBucketInfo(bucket);
  const stream = streamOf(bucket);
  const navigate = useNavigate();
  return (
    <Page
      title={bucket.name}
      description={query.data?.config.description}
      parents={[{ to: '/buckets', label: 'Buckets' }]}
      badges={<Badge>{KINDS[bucket.kind]}</Badge>}
      actions={
        query.data && (
          <>
            {!query.data.config.mirror && actions}
            <Link className="button" to={path`/streams/${stream}`}>
              Stream
            </Link>
            <ActionButton
              label="Delete bucket"
              title={`Delete ${bucket.name}`}
              verb="Delete"
              icon={Trash2}
              confirmName={bucket.name}
              needs={`$JS.API.STREAM.DELETE.${stream}`}
              onDone={() => navigate('/buckets')}
              action={async ({ jsm }) => {
                await jsm.streams.delete(stream);
                return `Deleted ${bucket.name}.`;
              }}
            >
              <p>The bucket and everything in it is deleted. This cannot be undone.</p>
            </ActionButton>
          </>
        )
      }
    >
      <Loaded query={query}>
        {(info) => (
          <Fragment key={stream}>
            <Stats>
              <Stat label="Size" value={formatBytes(info.state.bytes)} />
              <Stat label="Changed" value={<Ago time={info.state.last_ts} />} />
              <Stat label="TTL" value={info.config.max_age ? formatNanos(info.config.max_age) : 'none'} />
              <Stat label="Replicas" value={info.config.num_replicas} />
            </Stats>
            {children(info)}
          </Fragment>
        )}
      </Loaded>
    </Page>
  );
}
