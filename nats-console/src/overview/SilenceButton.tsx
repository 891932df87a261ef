import { Bell, BellOff } from 'lucide-react';
import { requestJson, useSession } from '../nats';
import { brokerSubject } from '../streams/api';
import { type Action, ActionButton, Field, textOf } from '../ui';
import { type Finding, streamsOf } from './findings';

/** Silences a finding or ends its silence, which only a user of the stream's account can do. */
export function SilenceButton({ finding }: { finding: Finding }) {
  const { isSystem } = useSession();
  const { kind, consumer, title } = finding;
  if (isSystem || !finding.can_be_silenced) return null;
  const remove = finding.reason !== undefined;
  const subjects = streamsOf(finding).map((stream) =>
    consumer && !finding.silenced_by_stream
      ? brokerSubject('CONSUMER.SILENCE', stream, consumer)
      : brokerSubject('STREAM.SILENCE', stream),
  );
  const send: Action<FormData> = async ({ nc }, form) => {
    const request = remove ? { kind, remove } : { kind, reason: textOf(form, 'reason') };
    for (const subject of subjects) await requestJson(nc, subject, request);
    return remove ? 'The finding counts again.' : 'The finding is silenced.';
  };
  return remove ? (
    <ActionButton title={title} verb="Unsilence" icon={Bell} needs={subjects[0]} action={send}>
      <p>Findings of this kind will count again{finding.silenced_by_stream && ' for the stream and its consumers'}.</p>
    </ActionButton>
  ) : (
    <ActionButton title={title} verb="Silence" icon={BellOff} needs={subjects[0]} action={send}>
      <p>A silenced finding is still shown, but raises no alert.</p>
      <Field label="Reason">
        <input name="reason" required maxLength={512} />
      </Field>
    </ActionButton>
  );
}
