import { requestAll, type Sample, type Session, useLive } from '../nats';
import type { Answer } from './api';
import { ratesBetween, type Traffic, totalRates } from './traffic';

/** All servers sample at the multiples of this. */
const STEP_MILLIS = 30_000;

type Topic = { server?: string } | { account?: string; stream: string; consumer?: string };

/** The last hour by server, with the times of the browser's clock. `step` is the same for samples that servers took together. */
type Recorded = { server: string; samples: (Sample<number[]> & { step: number })[] }[];

function requestOf(session: Session, topic: Topic): string {
  if ('stream' in topic) return `$SYS.REQ.ACCOUNT.${topic.account ?? 'PING'}.HISTORY`;
  return session.serverApi ? `${session.serverApi}.PING.HISTORY` : '$SYS.REQ.ACCOUNT.PING.HISTORY';
}

/** Empty for a user who may not ask: the chart then begins now, and says so. */
function useRecorded(topic: Topic): Recorded {
  const load = async (session: Session): Promise<Recorded> => {
    const request = requestOf(session, topic);
    if (!session.mayPublish(request)) return [];
    const asked = Date.now();
    const answers = await requestAll<Answer<{ samples: number[][] } | undefined>>(session, request, topic, {
      waitMillis: 1000,
    });
    return answers.map(({ server, data }) => ({
      server: server.name,
      samples: (data?.samples ?? []).map(([time = 0, ...value]) => ({
        time: time + asked - Date.parse(server.time),
        step: Math.round(time / STEP_MILLIS),
        value,
      })),
    }));
  };
  const all = useLive(['recorded', topic], load, { refreshMillis: 2 * STEP_MILLIS }).data ?? [];
  return 'server' in topic && topic.server ? all.filter(({ server }) => server === topic.server) : all;
}

/** The page's own samples are finer, but have gaps while it is hidden, so they follow the last recorded one. */
function joined<T>(recorded: Sample<T>[], live: Sample<T>[]): Sample<T>[] {
  const latest = live.at(-1)?.time ?? Infinity;
  const earlier = recorded.filter(({ time }) => time < latest - STEP_MILLIS / 10).sort((a, b) => a.time - b.time);
  return [...earlier, ...live.filter(({ time }) => time > (earlier.at(-1)?.time ?? 0))];
}

/** The values of a stream or a consumer, from whichever server led it at the time, or those of one server. */
export function useLastHour(topic: Topic, live: Sample<number[]>[], pick = (values: number[]) => values) {
  const recorded = useRecorded(topic).flatMap(({ samples }) => samples);
  return joined(
    recorded.map(({ time, value }) => ({ time, value: pick(value) })),
    live,
  );
}

/** The traffic of one server, or else of all that the user sees. */
export function useTrafficOfLastHour(server: string | undefined, live: Sample<{ rates?: Traffic }>[]) {
  const recorded = useRecorded({ server });
  const steps = new Map<number, { time: number; servers: { rates?: Traffic }[] }>();
  for (const { samples } of recorded) {
    const readings = samples.map(({ time, step, value: [in_msgs = 0, in_bytes = 0, out_msgs = 0, out_bytes = 0] }) => ({
      time,
      step,
      counters: { in_msgs, in_bytes, out_msgs, out_bytes },
    }));
    // A server's first sample may share its step with the second, but has no rates.
    readings.forEach((reading, i) => {
      const others = steps.get(reading.step)?.servers ?? [];
      steps.set(reading.step, {
        time: reading.time,
        servers: [...others, { rates: ratesBetween(readings[i - 1], reading) }],
      });
    });
  }
  return joined(
    [...steps.values()].map(({ time, servers }) => ({ time, value: { rates: totalRates(servers) } })),
    live,
  );
}
