import { SearchX } from 'lucide-react';
import { Link } from 'react-router';
import { ApiError } from '../nats';
import { Card, Empty, Page } from '../ui';

export function isMissing(error: unknown): boolean {
  return error instanceof ApiError && error.status === 404;
}

export function MissingPage({ kind, name, list }: { kind: 'stream' | 'consumer'; name: string; list: string }) {
  return (
    <Page title={name}>
      <Card>
        <Empty title={`There is no such ${kind}`} icon={SearchX}>
          It was deleted, or belongs to another account. <Link to={list}>Show all {kind}s</Link>.
        </Empty>
      </Card>
    </Page>
  );
}
