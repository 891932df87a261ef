/** Few, because each response may have megabytes. */
export const CONCURRENCY = 5;

export async function forEachLimited<T>(items: T[], signal: AbortSignal, request: (item: T) => Promise<void>) {
  const shared = items.values();
  const work = async () => {
    for (const item of shared) {
      signal.throwIfAborted();
      await request(item);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
}
