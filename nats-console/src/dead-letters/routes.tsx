import { type RouteObject, useParams } from 'react-router';
import { DeadLetterStreamsPage } from './DeadLetterStreamsPage';
import { DeadLettersPage } from './DeadLettersPage';

export const routes: RouteObject[] = [
  { path: '/dead-letters', Component: DeadLetterStreamsPage },
  { path: '/dead-letters/:stream', Component: DeadLettersRoute },
];

function DeadLettersRoute() {
  const { stream = '' } = useParams();
  return <DeadLettersPage key={stream} stream={stream} />;
}
