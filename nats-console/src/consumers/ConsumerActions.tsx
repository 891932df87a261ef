import type { ConsumerInfo } from '@nats-io/jetstream';
import { Pause, Play, RotateCcw, Trash2 } from 'lucide-react';
import { useNavigate } from 'react-router';
import { requestJson, type Session } from '../nats';
import { PartitionNotice } from '../partitions/PartitionNotice';
import { apiSubject } from '../streams/api';
import {
  type Action,
  ActionButton,
  Checkbox,
  describeMoment,
  Field,
  formatTime,
  ParsedField,
  parseMoment,
  path,
  plural,
  textOf,
} from '../ui';
import { checkSequence, firstUnacknowledged, sequenceAt } from './reset';

const PAUSE_MINUTES = { '5 minutes': 5, '1 hour': 60, '1 day': 1440, '1 week': 7 * 1440, '1 year': 365 * 1440 };

export function ConsumerActions({ info }: { info: ConsumerInfo }) {
  const navigate = useNavigate();
  const { stream_name: stream, name } = info;
  const subject = (operation: string) => apiSubject(`CONSUMER.${operation}`, stream, name);

  const pause: Action<FormData> = async ({ nc }, form) => {
    // By the server's clock, which ends the pause.
    const until = new Date(new Date(info.ts ?? Date.now()).getTime() + 60_000 * Number(textOf(form, 'minutes')));
    await requestJson(nc, subject('PAUSE'), { pause_until: until });
    return `Paused ${name} until ${formatTime(until)}.`;
  };
  const resume: Action<FormData> = async ({ nc }) => {
    await requestJson(nc, subject('PAUSE'));
    return `Resumed ${name}.`;
  };
  const targetOf = async (session: Session, form: FormData) => {
    const time = textOf(form, 'time').trim();
    const seq = Number(textOf(form, 'seq'));
    if (time && seq) throw new Error('Enter a sequence or a time, not both.');
    if (time) return sequenceAt(session, stream, parseMoment(time));
    if (seq) return checkSequence(session, stream, seq);
    return form.has('skip') ? 0 : firstUnacknowledged(session, info);
  };
  const reset: Action<FormData> = async (session, form) => {
    const seq = await targetOf(session, form);
    const response = await requestJson<{ reset_seq: number }>(session.nc, subject('RESET'), { seq });
    return `${name} continues at message ${response.reset_seq}.`;
  };
  const remove: Action<FormData> = async ({ nc }) => {
    await requestJson(nc, subject('DELETE'));
    return `Deleted consumer ${name}.`;
  };

  const onlyHere = (
    <PartitionNotice stream={stream} warning={`This does not affect ${name} in the other partitions.`} />
  );

  return (
    <>
      {info.paused ? (
        <ActionButton title={`Resume ${name}`} verb="Resume" icon={Play} needs={subject('PAUSE')} action={resume}>
          <p>It continues at once, with {plural(info.num_pending, 'message')} to deliver.</p>
        </ActionButton>
      ) : (
        <ActionButton title={`Pause ${name}`} verb="Pause" icon={Pause} needs={subject('PAUSE')} action={pause}>
          {onlyHere}
          <Field label="Duration" hint="Its clients stay connected. You can resume it earlier.">
            <select name="minutes" defaultValue={60}>
              {Object.entries(PAUSE_MINUTES).map(([label, minutes]) => (
                <option key={label} value={minutes}>
                  {label}
                </option>
              ))}
            </select>
          </Field>
        </ActionButton>
      )}
      <ActionButton
        title={`Reset ${name}`}
        verb="Reset"
        icon={RotateCcw}
        needs={subject('RESET')}
        confirmName={name}
        action={reset}
      >
        <p>
          It forgets its pending messages and delivers everything from this sequence on. Earlier messages are skipped,
          and a work queue or interest stream may remove them.
        </p>
        {onlyHere}
        <Field label="Continue at sequence" hint="Leave it empty to continue at the first unacknowledged message.">
          <input name="seq" type="number" min={1} />
        </Field>
        <ParsedField
          label="Or at time"
          name="time"
          hint="Such as 2030-01-31 12:00, or 2h for two hours ago"
          describe={(text) => describeMoment(parseMoment(text))}
        />
        <Checkbox name="skip" label="With empty fields, skip the messages that have no deliveries left" />
      </ActionButton>
      <ActionButton
        title={`Delete ${name}`}
        verb="Delete"
        icon={Trash2}
        needs={subject('DELETE')}
        confirmName={name}
        action={remove}
        onDone={() => navigate(path`/streams/${stream}?tab=consumers`)}
      >
        <p>
          Its position is lost, and its dead letters can no longer be redriven. An interest stream removes the messages
          that only this consumer needs.
        </p>
        {onlyHere}
      </ActionButton>
    </>
  );
}
