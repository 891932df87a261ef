const POLL_MILLIS = 100;

export interface RedriveStatus {
  state: 'running' | 'done' | 'cancelled' | 'failed';
  redriven: number;
  /** Those of `redriven` that their consumers had from an earlier redrive. */
  repeated?: number;
  skipped: number;
  remaining: number;
  /** Redriven dead letters, also of earlier redrives, that stay until their messages are acknowledged. */
  unacknowledged?: number;
  reason?: string;
}

export type RedriveCall = (operation: 'START' | 'STATUS' | 'CANCEL', body?: object) => Promise<RedriveStatus>;

/** The server redrives one range at a time, so a selection takes several redrives. Reports their totals. */
export async function redriveSequences(
  call: RedriveCall,
  sequences: number[],
  isCancelled: () => boolean,
  report: (total: RedriveStatus) => void,
) {
  let total: RedriveStatus = { state: 'running', redriven: 0, skipped: 0, remaining: sequences.length };
  report(total);
  for (const range of rangesOf(sequences)) {
    if (isCancelled()) return report({ ...total, state: 'cancelled' });
    let status = await call('START', range);
    while (status.state === 'running') {
      report(sum(total, status));
      await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
      status = await call(isCancelled() ? 'CANCEL' : 'STATUS');
    }
    total = sum(total, status);
    if (status.state !== 'done') return report(total);
  }
  report({ ...total, remaining: 0 });
}

function rangesOf(sequences: number[]) {
  const ranges: { from: number; to: number }[] = [];
  for (const sequence of sequences.toSorted((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last?.to === sequence - 1) last.to = sequence;
    else ranges.push({ from: sequence, to: sequence });
  }
  return ranges;
}

function sum(total: RedriveStatus, range: RedriveStatus): RedriveStatus {
  return {
    state: range.state,
    redriven: total.redriven + range.redriven,
    repeated: (total.repeated ?? 0) + (range.repeated ?? 0),
    skipped: total.skipped + range.skipped,
    remaining: total.remaining - range.redriven - range.skipped,
    reason: range.reason ?? total.reason,
  };
}
