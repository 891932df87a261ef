import type { Sample } from '../nats';
import { Badge, type Tone } from '../ui';
import type { Diagnosis } from './diagnosis';

export const CONSUMER_STATES: Record<Diagnosis['state'], { label: string; tone: Tone }> = {
  ok: { label: 'Working', tone: 'good' },
  idle: { label: 'Idle', tone: 'neutral' },
  paused: { label: 'Paused', tone: 'info' },
  behind: { label: 'Falling behind', tone: 'warn' },
  stuck: { label: 'Stuck', tone: 'bad' },
};

const TREND_MILLIS = 30_000;

/** The sample to compare with: old enough to show a trend, and not from an earlier visit. */
export function trendStart<T>(history: Sample<T>[]): T | undefined {
  return history.find(({ time }) => time >= Date.now() - TREND_MILLIS)?.value;
}

export function StateBadge({ state }: Pick<Diagnosis, 'state'>) {
  return <Badge tone={CONSUMER_STATES[state].tone}>{CONSUMER_STATES[state].label}</Badge>;
}
