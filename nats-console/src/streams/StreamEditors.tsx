import { useNavigate } from 'react-router';
import { requestJson } from '../nats';
import { Page, path, useAction } from '../ui';
import { apiSubject, checkAbsent, checkName } from './api';
import { ConfigForm } from './config/ConfigForm';
import { ConfigUpdate } from './config/ConfigUpdate';
import { type JsonObject, stringifyExact } from './config/exact-json';
import { STREAMS_LINK } from './links';
import { destructiveChanges, STREAM_SETTINGS, withFittingWindow } from './stream-settings';

const NEW_STREAM = { name: '', subjects: [], retention: 'limits', storage: 'file', num_replicas: 1 };

export function NewStreamPage() {
  const navigate = useNavigate();
  const create = useAction<JsonObject>(async (session, config) => {
    const name = checkName(config.name);
    await checkAbsent(session, apiSubject('STREAM.INFO', name), name);
    await requestJson(session.nc, apiSubject('STREAM.CREATE', name), stringifyExact(config));
    await navigate(path`/streams/${name}`, { replace: true });
    return `Created stream ${name}.`;
  });
  return (
    <Page title="New stream" parents={[STREAMS_LINK]}>
      <ConfigForm
        initial={NEW_STREAM}
        sections={STREAM_SETTINGS}
        needs="$JS.API.STREAM.CREATE.*"
        creation={create}
        onSubmit={create.mutate}
      />
    </Page>
  );
}

export function EditStream({ stream }: { stream: string }) {
  return (
    <ConfigUpdate
      name={stream}
      sections={STREAM_SETTINGS}
      infoSubject={apiSubject('STREAM.INFO', stream)}
      requestFor={(config) => ({ subject: apiSubject('STREAM.UPDATE', stream), body: config })}
      complete={withFittingWindow}
      findDestructive={destructiveChanges}
    />
  );
}
