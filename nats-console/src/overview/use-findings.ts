import { useLive } from '../nats';
import { askAll, useServerIds } from '../system/api';
import { type Findingsz, merge, type Report } from './findings';

export interface LiveFindings {
  report?: Report;
  error: unknown;
}

/** The findings that the user may see, or those of one stream. */
export function useFindings(only: { account?: string; stream?: string } = {}): LiveFindings {
  const servers = useServerIds();
  const query = useLive(
    ['findings', only.account, only.stream],
    async (session) => {
      const { answers, silent } = await askAll<Findingsz>(session, servers.data ?? [], 'FINDINGSZ', only);
      const pages = answers.map(({ data }) => data);
      return merge(pages, silent);
    },
    { enabled: Boolean(servers.data), refreshMillis: 5000 },
  );
  return { report: query.data, error: servers.error ?? query.error };
}
