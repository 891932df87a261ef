import { useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { useSession } from '../nats';
import { formatClock, Notice } from '../ui';

export function ConnectionBanner() {
  const session = useSession();
  const queries = useQueryClient();
  const [lostAt, setLostAt] = useState<number>();
  useEffect(
    () =>
      session.onStatus((status) => {
        if (status.type === 'disconnect') {
          setLostAt((earlier) => earlier ?? Date.now());
        } else if (status.type === 'reconnect') {
          setLostAt(undefined);
          void queries.invalidateQueries();
        }
      }),
    [session, queries],
  );
  return (
    lostAt && (
      <div className="connection-banner">
        <Notice tone="bad">
          <strong>The connection was lost at {formatClock(lostAt)}.</strong> Reconnecting. What you see may be out of
          date.
        </Notice>
      </div>
    )
  );
}
