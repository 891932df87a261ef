import { notifyManager, QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { useEffect, useEffectEvent, useMemo, useState } from 'react';
import { createHashRouter, Link, type RouteObject, useRouteError } from 'react-router';
import { RouterProvider } from 'react-router/dom';
import { explain, type Session, SessionContext } from '../nats';
import { Empty, ErrorNotice, Page, Toasts } from '../ui';
import { logIn, type SignedIn, takeLogin } from './login';
import { Shell } from './Shell';
import { SignIn } from './SignIn';

// By default a timer reports that a request runs, so the next click or key could come before its button is disabled.
notifyManager.setScheduler(queueMicrotask);

const features = import.meta.glob<RouteObject[]>('../*/routes.tsx', { eager: true, import: 'routes' });

const router = createHashRouter([
  {
    Component: Shell,
    children: [
      { ErrorBoundary: PageFailure, children: [...Object.values(features).flat(), { path: '*', Component: NotFound }] },
    ],
  },
]);

export function App() {
  const [session, setSession] = useState<Session>();
  const [ended, setEnded] = useState('');
  const [resumed, setResumed] = useState(takeLogin);
  // A cache for each session, so that no user sees what another has loaded. The server may be reachable while the browser is "offline".
  const { queries } = useMemo(
    () => ({
      session,
      queries: new QueryClient({
        defaultOptions: {
          queries: { retry: false, networkMode: 'always' },
          mutations: { networkMode: 'always', gcTime: 0 },
        },
      }),
    }),
    [session],
  );

  async function run(opened: SignedIn) {
    setSession(opened.session);
    setEnded(await opened.ended);
    setSession(undefined);
  }

  const onResumed = useEffectEvent((opened: SignedIn) => void run(opened));
  useEffect(() => {
    if (!resumed) return;
    logIn(resumed)
      .then(onResumed, (failure) => setEnded(`You were signed out. ${explain(failure)}`))
      .finally(() => setResumed(undefined));
  }, [resumed]);

  if (resumed) {
    return (
      <main className="empty muted" aria-busy="true">
        Signing in
      </main>
    );
  }
  return (
    <QueryClientProvider client={queries}>
      {session ? (
        <SessionContext value={session}>
          <Toasts>
            <RouterProvider router={router} />
          </Toasts>
        </SessionContext>
      ) : (
        <SignIn notice={ended} onSignedIn={(opened) => void run(opened)} />
      )}
    </QueryClientProvider>
  );
}

function NotFound() {
  return (
    <Page title="Not found">
      <Empty title="There is no such page">
        <Link to="/">Go to the overview</Link>
      </Empty>
    </Page>
  );
}

function PageFailure() {
  return (
    <Page title="This page could not be shown">
      <ErrorNotice error={useRouteError()} />
    </Page>
  );
}
