import { Badge } from '../../ui';
import { isMetaLeader, MISSING_LABELS, type MissingServer, type Server } from './system';
import { useProblems } from './use-problems';

export function ServerBadges({ server }: { server: Server | MissingServer }) {
  const problems = useProblems('state' in server ? undefined : server);
  if ('state' in server) {
    return <Badge tone="bad">{MISSING_LABELS[server.state]}</Badge>;
  }
  return (
    <>
      {problems.length > 0 ? <Badge tone="bad">Unhealthy</Badge> : <Badge tone="good">Up</Badge>}{' '}
      {isMetaLeader(server) && <Badge tone="info">Meta leader</Badge>}
    </>
  );
}
