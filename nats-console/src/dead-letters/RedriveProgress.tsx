import { explain } from '../nats';
import { brokerSubject } from '../streams/api';
import { Button, formatCount, Notice, type Tone } from '../ui';
import type { RedriveStatus } from './redrive';

const STATES: Record<RedriveStatus['state'], { title: string; tone: Tone }> = {
  running: { title: 'Redriving', tone: 'info' },
  done: { title: 'The last redrive is done', tone: 'good' },
  cancelled: { title: 'The last redrive was cancelled', tone: 'neutral' },
  failed: { title: 'The last redrive has failed', tone: 'bad' },
};

export function RedriveProgress({
  stream,
  status,
  onCancel,
}: {
  stream: string;
  status: RedriveStatus;
  onCancel: () => void;
}) {
  const { state, redriven, repeated = 0, skipped, remaining, unacknowledged, reason } = status;
  return (
    <Notice tone={state === 'done' && skipped > 0 ? 'warn' : STATES[state].tone}>
      <p aria-live="polite">
        <strong>{STATES[state].title}:</strong> {formatCount(redriven - repeated)} redriven,{' '}
        {repeated > 0 && `${formatCount(repeated)} already with their consumers, `}
        {formatCount(skipped)} skipped, {formatCount(remaining)} remaining. {reason && `${explain(reason)}.`}
      </p>
      {!!unacknowledged && <p>Listed until their messages are acknowledged: {formatCount(unacknowledged)}.</p>}
      {state === 'running' && (
        <div className="row">
          <progress
            className="share"
            aria-label="Redrive"
            value={redriven + skipped}
            max={redriven + skipped + remaining}
          />
          <Button needs={brokerSubject('REDRIVE.CANCEL', stream)} onClick={onCancel}>
            Cancel the redrive
          </Button>
        </div>
      )}
    </Notice>
  );
}
