import type { RouteObject } from 'react-router';
import { SessionsPage } from './SessionsPage';

export const routes: RouteObject[] = [{ path: '/mqtt', Component: SessionsPage }];
