import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';

export const DEAD_LETTER_KEY = 'broker.dead_letter';

/** The streams that store the dead letters of the given consumers, or of any consumer that takes a stream's default. */
export function deadLetterStreams(streams: StreamInfo[], consumers: ConsumerInfo[]): StreamInfo[] {
  const filters = new Set([
    ...streams.flatMap(({ config }) => filterOf(config.metadata, config.name, '*')),
    ...consumers.flatMap((info) => filterOf(info.config.metadata, info.stream_name, info.name)),
  ]);
  // Indexed by first token, which is never a placeholder: thousands of streams may each have a filter.
  const byFirstToken = new Map<string | undefined, string[][]>();
  for (const tokens of [...filters].map((filter) => filter.split('.'))) {
    for (const key of [tokens[0], '*', '>']) {
      const known = byFirstToken.get(key) ?? [];
      known.push(tokens);
      byFirstToken.set(key, known);
    }
  }
  const isTarget = (subject: string[]) => byFirstToken.get(subject[0])?.some((filter) => overlaps(subject, filter));
  return streams.filter(({ config }) => config.subjects?.some((subject) => isTarget(subject.split('.'))));
}

function filterOf(metadata: Record<string, string> | undefined, stream: string, consumer: string): string[] {
  const template = metadata?.[DEAD_LETTER_KEY];
  if (!template || template === 'none') return [];
  return [template.replace(/\{(stream|consumer)\}/g, (_, name) => (name === 'stream' ? stream : consumer))];
}

function overlaps(subject: string[], filter: string[]): boolean {
  for (const [index, wanted] of filter.entries()) {
    const token = subject[index];
    if (token === '>') return true;
    if (token === undefined || (token !== '*' && !fits(token, wanted))) return false;
  }
  return subject.length === filter.length;
}

/** A consumer's name, here `*`, may be only a part of a token. */
function fits(token: string, wanted: string): boolean {
  if (!wanted.includes('*')) return token === wanted;
  return (
    token.startsWith(wanted.slice(0, wanted.indexOf('*'))) && token.endsWith(wanted.slice(wanted.lastIndexOf('*') + 1))
  );
}
