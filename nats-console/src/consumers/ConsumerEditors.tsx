import type { ConsumerInfo } from '@nats-io/jetstream';
import { useNavigate } from 'react-router';
import { requestJson } from '../nats';
import { apiSubject, checkAbsent, checkName } from '../streams/api';
import { ConfigForm } from '../streams/config/ConfigForm';
import { ConfigUpdate } from '../streams/config/ConfigUpdate';
import { type JsonObject, stringifyExact } from '../streams/config/exact-json';
import { changedFields } from '../streams/config/settings';
import { consumerParents } from '../streams/links';
import { Page, path, useAction } from '../ui';
import { CONSUMER_SETTINGS } from './consumer-settings';

const NEW_CONSUMER = { durable_name: '', deliver_policy: 'all', ack_policy: 'explicit' };
/** An interest stream removes what a filter no longer matches, and a threshold deletes the consumer. */
const DESTRUCTIVE = ['filter_subject', 'filter_subjects', 'inactive_threshold'];

/** A single filter is part of the subject, where permissions can restrict it. */
function requestOf(action: 'create' | 'update', stream: string, name: string, config: JsonObject) {
  const filter = config.filter_subject ? `.${config.filter_subject}` : '';
  return {
    subject: apiSubject('CONSUMER.CREATE', stream, name) + filter,
    body: { stream_name: stream, config, action },
  };
}

export function NewConsumerPage({ stream }: { stream: string }) {
  const navigate = useNavigate();
  const create = useAction<JsonObject>(async (session, config) => {
    const name = checkName(config.durable_name || config.name);
    const { subject, body } = requestOf('create', stream, name, config);
    await checkAbsent(session, apiSubject('CONSUMER.INFO', stream, name), name);
    await requestJson(session.nc, subject, stringifyExact(body));
    await navigate(path`/streams/${stream}/consumers/${name}`, { replace: true });
    return `Created consumer ${name}.`;
  });
  return (
    <Page title="New consumer" parents={consumerParents(stream)}>
      <ConfigForm
        initial={NEW_CONSUMER}
        sections={CONSUMER_SETTINGS}
        needs={`${apiSubject('CONSUMER.CREATE', stream)}.>`}
        creation={create}
        onSubmit={create.mutate}
      />
    </Page>
  );
}

export function EditConsumer({ info: { stream_name: stream, name } }: { info: ConsumerInfo }) {
  return (
    <ConfigUpdate
      name={name}
      sections={CONSUMER_SETTINGS}
      infoSubject={apiSubject('CONSUMER.INFO', stream, name)}
      requestFor={(config) => requestOf('update', stream, name, config)}
      findDestructive={(before, after) => changedFields(before, after).filter((field) => DESTRUCTIVE.includes(field))}
    />
  );
}
