import { ConsumerList } from '../consumers/ConsumerList';
import { useHistory } from '../nats';
import { Loaded, Page, Tabs, useUrlState } from '../ui';
import { useStreamInfo } from './api';
import { STREAMS_LINK } from './links';
import { isMissing, MissingPage } from './MissingPage';
import { MessageSearch } from './messages/MessageSearch';
import { Messages } from './messages/Messages';
import { ReplicaBadge } from './Replication';
import { DeleteStreamButton, PublishButton, PurgeButton } from './StreamActions';
import { EditStream } from './StreamEditors';
import { StreamOverview } from './StreamOverview';
import { SubjectTree } from './SubjectTree';

const TABS = {
  overview: 'Overview',
  messages: 'Messages',
  search: 'Search',
  subjects: 'Subjects',
  consumers: 'Consumers',
  config: 'Configuration',
};

export function StreamPage({ stream }: { stream: string }) {
  const [{ tab, subject }] = useUrlState({ tab: 'overview', subject: '' });
  const query = useStreamInfo(stream);
  const history = useHistory(`stream ${stream}`, query, ({ state }) => state);
  const { data } = query;
  if (isMissing(query.error)) return <MissingPage kind="stream" name={stream} list="/streams" />;
  return (
    <Page
      title={stream}
      description={data?.config.description}
      parents={[STREAMS_LINK]}
      badges={data && <ReplicaBadge info={data} />}
      actions={
        <>
          {data && <PublishButton info={data} />}
          {data && <PurgeButton info={data} filter={subject} />}
          <DeleteStreamButton stream={stream} />
        </>
      }
    >
      <Tabs tabs={TABS} current={tab} />
      <Loaded query={query}>
        {(info) => (
          <>
            {tab === 'overview' && <StreamOverview info={info} history={history} />}
            {tab === 'messages' && <Messages info={info} />}
            {tab === 'search' && <MessageSearch stream={stream} />}
            {tab === 'subjects' && <SubjectTree info={info} />}
            {tab === 'consumers' && <ConsumerList stream={stream} />}
            {tab === 'config' && <EditStream stream={stream} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}
