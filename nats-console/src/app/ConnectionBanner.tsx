import { useQueryClient } from '@tanstack/react-query';
import { useEffect } from 'react';
import { useOutage, useSession } from '../nats';
import { formatClock, Notice } from '../ui';

export function ConnectionBanner() {
  const { ownServer } = useSession();
  const queries = useQueryClient();
  const outage = useOutage();
  useEffect(
    () =>
      ownServer.subscribe(() => {
        if (!ownServer.outage()) void queries.invalidateQueries();
      }),
    [ownServer, queries],
  );
  if (!outage) return null;
  const time = formatClock(outage.since);
  return (
    <div className="connection-banner">
      <Notice tone="bad">
        <strong>
          {outage.isDisconnected
            ? `The connection was lost at ${time}.`
            : `The console’s own server has not responded since ${time}.`}
        </strong>{' '}
        {outage.isDisconnected && 'Reconnecting. '}What you see may be out of date. Other servers may be running.
      </Notice>
    </div>
  );
}
