import type { ConsumerInfo, RetentionPolicy } from '@nats-io/jetstream';
import { ActionDialog, Notice } from '../ui';
import { type Ack, sendAck } from './acks';
import type { Pending } from './pending';

const REMOVALS = {
  limits: undefined,
  workqueue: 'This deletes the message, because its stream is a work queue.',
  interest:
    'This deletes the message unless another consumer still needs it, because its stream has interest retention.',
  unknown: 'This may delete the message, if its stream is a work queue or has interest retention.',
};

interface AckDialogProps {
  ack: Ack;
  info: ConsumerInfo;
  pending: Pending;
  retention: RetentionPolicy | undefined;
  onClose: () => void;
}

/** Asks before it retries or skips a pending message. */
export function AckDialog({ ack, info, pending, retention, onClose }: AckDialogProps) {
  const { seq } = pending;
  const removal = REMOVALS[retention ?? 'unknown'];
  return ack === 'retry' ? (
    <ActionDialog
      title={`Retry message ${seq}`}
      verb="Retry"
      onClose={onClose}
      action={async (session) => {
        await sendAck(session, ack, info, pending);
        return `Message ${seq} is ready for its next delivery.`;
      }}
    >
      <p>
        {info.name} delivers it again as soon as a client asks, which counts as a delivery. If a client is still working
        on it, it may be processed twice.
      </p>
      <p>
        A Spring listener that has given up on this message does not call its method again. Retry it with the
        application's actuator endpoint <code>natsfailed</code> instead.
      </p>
    </ActionDialog>
  ) : (
    <ActionDialog
      title={`Skip message ${seq}`}
      verb="Skip"
      confirmName={removal && info.name}
      onClose={onClose}
      action={async (session) => {
        await sendAck(session, ack, info, pending);
        return `${info.name} has skipped message ${seq}.`;
      }}
    >
      <p>
        {info.name} does not deliver it again, and keeps no dead letter of it, not even one from before a redrive. Other
        consumers are not affected.
      </p>
      {removal && <Notice tone="warn">{removal}</Notice>}
    </ActionDialog>
  );
}
