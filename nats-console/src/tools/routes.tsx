import './tools.css';
import type { RouteObject } from 'react-router';
import { PublishPage } from './PublishPage';
import { ServicePage, ServicesPage } from './ServicesPage';
import { SubscribePage } from './SubscribePage';
import { TracePage } from './TracePage';

export const routes: RouteObject[] = [
  { path: '/subscribe', Component: SubscribePage },
  { path: '/publish', Component: PublishPage },
  { path: '/trace', Component: TracePage },
  { path: '/services', Component: ServicesPage },
  { path: '/services/:service', Component: ServicePage },
];
