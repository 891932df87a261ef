import { Trash2 } from 'lucide-react';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { isDeadLetter } from '../../dead-letters/letter';
import { requestJson, type Session, useLive } from '../../nats';
import { PartitionNotice } from '../../partitions/PartitionNotice';
import {
  type Action,
  ActionButton,
  bytesOf,
  Checkbox,
  Dialog,
  Empty,
  formatTime,
  Loaded,
  MessageView,
  path,
  useUrlState,
} from '../../ui';
import { apiSubject } from '../api';
import { ResendButton } from './ResendButton';
import { getMessage, headersOf, statusOf } from './stored';

interface DrawerProps {
  stream: string;
  factsOf?: (headers: string) => Record<string, ReactNode>;
  /** For a dead letter, whose copy would only become another dead letter. Without it, a link leads to that button. */
  redriveButtonOf?: (seq: number) => ReactNode;
}

/** Shows the message that the URL names. */
export function MessageDrawer(props: DrawerProps) {
  const [{ message }, setUrl] = useUrlState({ message: '' });
  const close = () => setUrl({ message: '' });
  return (
    message && (
      <Dialog kind="drawer" title={`Message ${message}`} onClose={close}>
        <Details {...props} seq={Number(message)} onDeleted={close} />
      </Dialog>
    )
  );
}

function Details({
  stream,
  factsOf,
  redriveButtonOf,
  seq,
  onDeleted,
}: DrawerProps & { seq: number; onDeleted: () => void }) {
  const load = async (session: Session) => {
    const message = await getMessage(session, stream, { seq });
    return message
      ? { ...message, status: statusOf(message), headers: headersOf(message), data: bytesOf(message.data) }
      : null;
  };
  const query = useLive(['message', stream, seq], load, { refreshMillis: false });
  const subject = apiSubject('STREAM.MSG.DELETE', stream);
  const remove: Action<FormData> = async ({ nc }, form) => {
    await requestJson(nc, subject, { seq, no_erase: !form.has('erase') });
    return `Deleted message ${seq}.`;
  };
  return (
    <Loaded query={query}>
      {(message) =>
        message ? (
          <>
            <MessageView
              headers={message.headers}
              data={message.data}
              scope={{ subject: message.subject }}
              facts={{
                Subject: <code>{message.subject}</code>,
                Stored: <span title={message.time}>{formatTime(message.time)}</span>,
                Status: message.status,
                ...factsOf?.(message.headers),
              }}
            />
            <div className="row end">
              {isDeadLetter(message.headers) ? (
                (redriveButtonOf?.(seq) ?? (
                  <Link to={path`/dead-letters/${stream}?message=${seq}`}>Open it in Dead letters to redrive it</Link>
                ))
              ) : (
                <ResendButton message={message} />
              )}
              <ActionButton
                title={`Delete message ${seq}`}
                verb="Delete message"
                icon={Trash2}
                needs={subject}
                confirmName={stream}
                action={remove}
                onDone={onDeleted}
              >
                <p>This removes the message from {stream} for good, for all consumers.</p>
                <PartitionNotice stream={stream} warning="The same sequence in another partition is another message." />
                <Checkbox name="erase" label="Also overwrite its bytes in the store" />
              </ActionButton>
            </div>
          </>
        ) : (
          <Empty title="This message is not in the stream">
            It may have been acknowledged, deleted, or removed by a limit.
          </Empty>
        )
      }
    </Loaded>
  );
}
