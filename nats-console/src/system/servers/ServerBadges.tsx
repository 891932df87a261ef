import { Badge } from '../../ui';
import { isMetaLeader, MISSING_LABELS, type MissingServer, type Server } from './system';

export function ServerBadges({ server }: { server: Server | MissingServer }) {
  if ('state' in server) {
    return <Badge tone="bad">{MISSING_LABELS[server.state]}</Badge>;
  }
  return (
    <>
      {server.problem ? <Badge tone="bad">Unhealthy</Badge> : <Badge tone="good">Up</Badge>}{' '}
      {isMetaLeader(server) && <Badge tone="info">Meta leader</Badge>}
    </>
  );
}
