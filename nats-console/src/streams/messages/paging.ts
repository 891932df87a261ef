import { CONCURRENCY } from '../concurrency';

/** More than a page, within which the search for the last messages goes back and forth. */
const KEPT_BEHIND = 64;

/** Gets the first matching message at or after a sequence: the only search that a message get offers. */
export type Next<M> = (sequence: number) => Promise<M | undefined>;

interface Sequenced {
  seq: number;
}

/** The first `count` messages from `low` to `high`, oldest first. */
export async function firstMessages<M extends Sequenced>(next: Next<M>, low: number, high: number, count: number) {
  const found: M[] = [];
  for (let sequence = low; sequence <= high && found.length < count;) {
    const message = await next(sequence);
    if (!message || message.seq > high) break;
    found.push(message);
    sequence = message.seq + 1;
  }
  return found;
}

/** The last `count` messages from `low` to `high`, oldest first. The requests grow with the logarithm of a gap. */
export async function lastMessages<M extends Sequenced>(next: Next<M>, low: number, high: number, count: number) {
  const remembering = remember(next);
  const found: M[] = [];
  for (let end = high, width = count; end >= low && found.length < count; end -= width, width *= 4) {
    found.unshift(...(await bisect(remembering, Math.max(low, end - width + 1), end, count - found.length)));
  }
  return found;
}

async function bisect<M extends Sequenced>(next: Next<M>, low: number, high: number, count: number): Promise<M[]> {
  if (count === 0 || high - low < count) return firstMessages(next, low, high, count);
  const [first, second] = await firstMessages(next, low, high, 2);
  if (!first || !second) return first ? [first] : [];
  const middle = first.seq + Math.floor((high - first.seq) / 2);
  const later = await bisect(next, middle + 1, high, count);
  return [...(await bisect(next, first.seq, middle, count - later.length)), ...later];
}

/** A response holds for every sequence between the requested one and its own. */
function remember<M extends Sequenced>(next: Next<M>): Next<M> {
  const responses: { from: number; message: M | undefined }[] = [];
  return async (sequence) => {
    const known = responses.find(({ from, message }) => from <= sequence && sequence <= (message?.seq ?? Infinity));
    if (known) return known.message;
    const message = await next(sequence);
    responses.push({ from: sequence, message });
    return message;
  };
}

/** Requests the following sequences early, up to `high`. This saves round trips where there are no gaps. */
export function readingAhead<M>(next: Next<M>, high: number): Next<M> {
  const requests = new Map<number, Promise<M | undefined>>();
  return (sequence) => {
    for (let ahead = sequence; ahead < sequence + CONCURRENCY && ahead <= high; ahead++) {
      if (requests.has(ahead)) continue;
      const request = next(ahead);
      request.catch(() => {}); // reported when it is asked for
      requests.set(ahead, request);
    }
    const request = requests.get(sequence) ?? next(sequence);
    // Each response may have megabytes, and a search reads the whole stream.
    for (const earlier of requests.keys()) if (earlier < sequence - KEPT_BEHIND) requests.delete(earlier);
    return request;
  };
}
