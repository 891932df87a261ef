import { headers, type MsgHdrs } from '@nats-io/nats-core';
import { Send } from 'lucide-react';
import { checkSubject, publish } from '../../nats';
import { findAddress } from '../../partitions/api';
import { type Action, ActionButton, checkHeaderName, Field, textOf } from '../../ui';
import { apiSubject, listAll, streamInfo } from '../api';

export function ResendButton({
  message,
}: {
  message: { seq: number; subject: string; headers: string; data: Uint8Array };
}) {
  const resend: Action<FormData> = async (session, form) => {
    const subject = checkSubject(textOf(form, 'subject').trim());
    const options = { headers: applicationHeaders(message.headers) };
    const address = await findAddress(session, { subject, ...options });
    if (address) {
      return `Stored as message ${(await session.js.publish(address.subject, message.data, options)).seq} in ${address.place}.`;
    }
    const [stream] = await listAll<string>(session, apiSubject('STREAM.NAMES'), { subject });
    if (!stream || (await streamInfo(session, stream)).config.no_ack) {
      await publish(session, subject, message.data, options);
      return `Published to ${subject}, where no stream acknowledges it.`;
    }
    const ack = await session.js.publish(subject, message.data, options);
    return `Stored as message ${ack.seq} of ${ack.stream}.`;
  };
  return (
    <ActionButton title={`Resend message ${message.seq}`} verb="Resend" icon={Send} action={resend}>
      <p>
        This publishes a copy, for every subscriber and consumer of the subject. It has no headers that begin with
        Nats-, except its key.
      </p>
      <Field label="Subject">
        <input name="subject" className="mono" required autoCapitalize="none" defaultValue={message.subject} />
      </Field>
    </ActionButton>
  );
}

/** The server would act on its own headers again: drop the copy as a duplicate, or purge the stream for a rollup. */
function applicationHeaders(lines: string): MsgHdrs | undefined {
  const kept = [...lines.matchAll(/^(?!nats-(?!msg-key:))([^:\n]+):(.*)$/gim)];
  const copy = headers();
  for (const [, name = '', value = ''] of kept) copy.append(checkHeaderName(name), value.trim());
  return kept.length > 0 ? copy : undefined;
}
