import { CircleAlert, CircleCheck, Inbox, Info, LoaderCircle, type LucideIcon, TriangleAlert } from 'lucide-react';
import { type ReactNode, use } from 'react';
import { explain, SessionContext } from '../nats';
import type { Tone } from './layout';

export const TONE_ICONS = { neutral: Info, info: Info, good: CircleCheck, warn: TriangleAlert, bad: CircleAlert };

export function Notice({ tone = 'info', children }: { tone?: Tone; children: ReactNode }) {
  const Icon = TONE_ICONS[tone];
  return (
    <div className="notice" data-tone={tone} role={tone === 'bad' ? 'alert' : undefined}>
      <Icon />
      <div>{children}</div>
    </div>
  );
}

export function ErrorNotice({ error }: { error: unknown }) {
  return error ? <Notice tone="bad">{explain(error, use(SessionContext)?.nc.info?.max_payload)}</Notice> : null;
}

export function Empty({
  title,
  icon: Icon = Inbox,
  children,
}: {
  title: string;
  icon?: LucideIcon;
  children?: ReactNode;
}) {
  return (
    <div className="empty">
      <Icon />
      <strong>{title}</strong>
      {children && <div className="muted">{children}</div>}
    </div>
  );
}

/** The data of a query. After a failed refresh, the last result stays below the error. */
export function Loaded<T>({
  query,
  children,
}: {
  query: { data: T | undefined; error: unknown };
  children: (data: T) => ReactNode;
}) {
  if (query.data === undefined && !query.error) {
    return (
      <div className="empty muted" aria-busy="true">
        <LoaderCircle className="spin" /> Loading
      </div>
    );
  }
  return (
    <>
      <ErrorNotice error={query.error} />
      {query.data !== undefined && children(query.data)}
    </>
  );
}
