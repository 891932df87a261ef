import type { StreamInfo } from '@nats-io/jetstream';
import { Eraser, Send, Trash2 } from 'lucide-react';
import { useNavigate } from 'react-router';
import { DeadLetterNotice } from '../dead-letters/DeadLetterNotice';
import { checkSubject, matches, publish, requestJson, useSession } from '../nats';
import { PartitionNotice } from '../partitions/PartitionNotice';
import { type Action, ActionButton, draftOf, Field, MessageFields, plural, textOf } from '../ui';
import { apiSubject } from './api';

/** Removing many messages takes longer than other requests. */
const REMOVAL_TIMEOUT_MILLIS = 60_000;

export function PublishButton({ info: { config } }: { info: StreamInfo }) {
  const subjects = config.subjects ?? [];
  const permitted = subjects.find(useSession().mayPublish) ?? subjects[0];
  const send: Action<FormData> = async (session, form) => {
    const { subject, payload, headers } = draftOf(form);
    if (!subjects.some((filter) => matches(filter, subject))) {
      throw new Error(`This stream does not store ${subject}. Use a subject that matches ${subjects.join(' or ')}.`);
    }
    if (config.no_ack) {
      await publish(session, subject, payload, { headers });
      return 'Published. This stream sends no acknowledgements.';
    }
    const ack = await session.js.publish(subject, payload, { headers });
    return ack.duplicate ? `Not stored: it is a duplicate of message ${ack.seq}.` : `Stored as message ${ack.seq}.`;
  };
  return (
    permitted && (
      <ActionButton
        title={`Publish to ${config.name}`}
        verb="Publish"
        icon={Send}
        needs={permitted}
        disabled={config.sealed}
        action={send}
      >
        <MessageFields subject={permitted.replace(/[*>].*/, '')} />
      </ActionButton>
    )
  );
}

export function PurgeButton({ info: { config, state }, filter }: { info: StreamInfo; filter?: string }) {
  const subject = apiSubject('STREAM.PURGE', config.name);
  const purge: Action<FormData> = async ({ nc }, form) => {
    const only = textOf(form, 'filter').trim();
    const request = {
      filter: only && checkSubject(only, 'filter'),
      seq: Number(textOf(form, 'seq')),
      keep: Number(textOf(form, 'keep')),
    };
    if (request.seq && request.keep) throw new Error('Enter a sequence or a number to keep, not both.');
    const { purged } = await requestJson<{ purged: number }>(nc, subject, request, REMOVAL_TIMEOUT_MILLIS);
    return `Purged ${plural(purged, 'message')}.`;
  };
  return (
    <ActionButton
      title={`Purge ${config.name}`}
      verb="Purge"
      icon={Eraser}
      needs={subject}
      disabled={config.deny_purge}
      confirmName={config.name}
      action={purge}
    >
      <p>This removes all of its {plural(state.messages, 'message')} for good, unless the fields below narrow it.</p>
      <PartitionNotice stream={config.name} warning="The other partitions keep their messages." />
      <Field label="Only this subject">
        <input name="filter" className="mono" defaultValue={filter} placeholder="All" autoCapitalize="none" />
      </Field>
      <div className="fields">
        <Field label="Only below sequence">
          <input name="seq" type="number" min={2} />
        </Field>
        <Field label="Or keep the newest">
          <input name="keep" type="number" min={1} />
        </Field>
      </div>
    </ActionButton>
  );
}

/** Needs no info, so that an offline stream can be deleted. */
export function DeleteStreamButton({ stream }: { stream: string }) {
  const navigate = useNavigate();
  const subject = apiSubject('STREAM.DELETE', stream);
  const remove: Action<FormData> = async ({ nc }) => {
    await requestJson(nc, subject, '', REMOVAL_TIMEOUT_MILLIS);
    return `Deleted stream ${stream}.`;
  };
  return (
    <ActionButton
      title={`Delete ${stream}`}
      verb="Delete"
      icon={Trash2}
      needs={subject}
      confirmName={stream}
      action={remove}
      onDone={() => navigate('/streams')}
    >
      <p>This removes the stream with all its messages and consumers for good.</p>
      <DeadLetterNotice stream={stream} />
      <PartitionNotice
        stream={stream}
        warning="Without it, messages with its keys cannot be stored, and applications that declare the stream do not start."
      />
    </ActionButton>
  );
}
