import { headers, type MsgHdrs } from '@nats-io/nats-core';
import { checkSubject } from '../nats';
import { Field, textOf } from './controls';

export interface Draft {
  subject: string;
  headers: MsgHdrs | undefined;
  payload: string;
}

/** The inputs of a new message, which `draftOf` reads. */
export function MessageFields({ subject = '' }: { subject?: string }) {
  return (
    <>
      <Field label="Subject">
        <input
          name="subject"
          className="mono"
          required
          autoCapitalize="none"
          defaultValue={subject}
          placeholder="orders.new"
        />
      </Field>
      <Field label="Headers" hint="One on each line, as Name: value">
        <textarea name="headers" rows={2} />
      </Field>
      <Field label="Payload">
        <textarea name="payload" rows={6} />
      </Field>
    </>
  );
}

/** Returns the name, or throws. */
export function checkHeaderName(name: string): string {
  if (!/^[!-9;-~]+$/.test(name)) {
    throw new Error(`“${name}” is not a header name. Use ASCII letters, digits and punctuation, without blanks.`);
  }
  return name;
}

export function draftOf(form: FormData): Draft {
  const lines = textOf(form, 'headers')
    .split('\n')
    .filter((line) => line.trim());
  const parsed = headers();
  for (const line of lines) {
    const colon = line.indexOf(':');
    if (colon < 1) {
      throw new Error(`“${line}” is not a header. Write it as Name: value.`);
    }
    parsed.append(checkHeaderName(line.slice(0, colon).trim()), line.slice(colon + 1).trim());
  }
  return {
    subject: checkSubject(textOf(form, 'subject').trim()),
    headers: lines.length > 0 ? parsed : undefined,
    payload: textOf(form, 'payload'),
  };
}
