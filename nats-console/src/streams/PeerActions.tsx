import { ArrowLeftRight, ServerOff } from 'lucide-react';
import { requestJson } from '../nats';
import { type Action, ActionButton } from '../ui';

/** An election, or the move of a replica, takes longer than other requests. */
const TIMEOUT_MILLIS = 30_000;

/** `group` is what the leader leads, such as a stream's name. */
export function StepDownButton({ subject, group, leader }: { subject: string; group: string; leader: string }) {
  const stepDown: Action<FormData> = async ({ nc }) => {
    await requestJson(nc, subject, '', TIMEOUT_MILLIS);
    return `The leader of ${group} has stepped down.`;
  };
  return (
    <ActionButton
      title={`Elect another leader of ${group}`}
      verb="Step down"
      icon={ArrowLeftRight}
      needs={subject}
      action={stepDown}
    >
      <p>{leader} hands over to another server. Requests wait for that, and no acknowledged message is lost.</p>
    </ActionButton>
  );
}

export function RemovePeerButton({
  subject,
  group,
  peer,
  children,
}: {
  subject: string;
  group: string;
  peer: string;
  children: string;
}) {
  const remove: Action<FormData> = async ({ nc }) => {
    await requestJson(nc, subject, { peer }, TIMEOUT_MILLIS);
    return `${peer} is being removed from ${group}.`;
  };
  return (
    <ActionButton
      title={`Remove ${peer} from ${group}`}
      verb="Remove"
      icon={ServerOff}
      needs={subject}
      confirmName={peer}
      action={remove}
    >
      <p>{children}</p>
    </ActionButton>
  );
}
