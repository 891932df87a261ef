import type { RouteObject } from 'react-router';
import { useNames } from '../ui';
import { ConsumerPage } from './ConsumerPage';
import { ConsumersPage } from './ConsumersPage';

export const routes: RouteObject[] = [
  { path: '/consumers', Component: ConsumersPage },
  { path: '/streams/:stream/consumers/:consumer', Component: ConsumerRoute },
];

function ConsumerRoute() {
  const { stream = '', consumer = '' } = useNames();
  return <ConsumerPage key={`${stream}.${consumer}`} stream={stream} consumer={consumer} />;
}
