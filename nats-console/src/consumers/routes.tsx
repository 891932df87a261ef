import { type RouteObject, useParams } from 'react-router';
import { ConsumerPage } from './ConsumerPage';

export const routes: RouteObject[] = [{ path: '/streams/:stream/consumers/:consumer', Component: ConsumerRoute }];

function ConsumerRoute() {
  const { stream = '', consumer = '' } = useParams();
  return <ConsumerPage key={`${stream}.${consumer}`} stream={stream} consumer={consumer} />;
}
