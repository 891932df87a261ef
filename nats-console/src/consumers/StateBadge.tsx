import { Badge, type Tone } from '../ui';
import type { Diagnosis } from './diagnosis';

export const CONSUMER_STATES: Record<Diagnosis['state'], { label: string; tone: Tone }> = {
  ok: { label: 'Working', tone: 'good' },
  limited: { label: 'At ack limit', tone: 'info' },
  idle: { label: 'Idle', tone: 'neutral' },
  paused: { label: 'Paused', tone: 'info' },
  unknown: { label: 'Unknown', tone: 'neutral' },
  warning: { label: 'Warning', tone: 'warn' },
  failing: { label: 'Failing', tone: 'bad' },
  losing: { label: 'Losing messages', tone: 'bad' },
  silenced: { label: 'Silenced', tone: 'neutral' },
  stuck: { label: 'Stuck', tone: 'bad' },
};

export function StateBadge({ state }: Pick<Diagnosis, 'state'>) {
  return <Badge tone={CONSUMER_STATES[state].tone}>{CONSUMER_STATES[state].label}</Badge>;
}
