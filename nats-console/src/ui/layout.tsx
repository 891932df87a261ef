import { Fragment, type ReactNode, useEffect } from 'react';
import { Link } from 'react-router';
import { useOutage } from '../nats';
import { formatAgo, formatTime, type Moment } from './format';

export type Tone = 'neutral' | 'info' | 'good' | 'warn' | 'bad';

interface PageProps {
  title: string;
  description?: ReactNode;
  parents?: { to: string; label: string }[];
  badges?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}

export function Page({ title, description, parents, badges, actions, children }: PageProps) {
  useEffect(() => {
    document.title = `${title} · NATS console`;
    return () => {
      document.title = 'NATS console';
    };
  }, [title]);
  return (
    <div className="page stack">
      <header className="row spread">
        <div>
          {parents && (
            <nav aria-label="Breadcrumbs" className="breadcrumbs">
              {parents.map(({ to, label }) => (
                <Link key={to} to={to}>
                  {label}
                </Link>
              ))}
            </nav>
          )}
          <div className="row">
            <h1>{title}</h1>
            {badges}
          </div>
          {description && <p className="muted">{description}</p>}
        </div>
        {actions && <div className="row">{actions}</div>}
      </header>
      {children}
    </div>
  );
}

/** A `Table` or a `Pager` in it reaches its edges. */
export function Card({ title, actions, children }: { title?: string; actions?: ReactNode; children: ReactNode }) {
  return (
    <section className="card" aria-label={title}>
      {(title || actions) && (
        <header className="row spread">
          {title && <h2>{title}</h2>}
          {actions && <div className="row">{actions}</div>}
        </header>
      )}
      {children}
    </section>
  );
}

export function Stats({ children }: { children: ReactNode }) {
  return <dl className="stats">{children}</dl>;
}

/** A current figure. It is unknown without a `value`, and while the console's server does not respond. */
export function Stat({
  label,
  value,
  detail,
  tone,
}: {
  label: string;
  value: ReactNode;
  detail?: ReactNode;
  tone?: Tone;
}) {
  const isKnown = !useOutage() && value !== undefined;
  return (
    <div className="card">
      <dt>{label}</dt>
      <dd data-tone={isKnown ? tone : undefined}>{isKnown ? value : 'unknown'}</dd>
      {isKnown && detail && <dd className="muted">{detail}</dd>}
    </div>
  );
}

/** Names with values; those without a value are left out. */
export function Facts({ facts }: { facts: Record<string, ReactNode> }) {
  return (
    <dl className="facts">
      {Object.entries(facts)
        .filter(([, value]) => value || value === 0)
        .map(([name, value]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
    </dl>
  );
}

export function Badge({ tone = 'neutral', children }: { tone?: Tone; children: ReactNode }) {
  return (
    <span className="badge" data-tone={tone}>
      {children}
    </span>
  );
}

/** Links that replace the URL's query by `?tab=`. */
export function Tabs({ tabs, current }: { tabs: Record<string, string>; current: string }) {
  return (
    <nav className="tabs" aria-label="Sections">
      {Object.entries(tabs).map(([tab, label]) => (
        <Link key={tab} to={`?tab=${tab}`} aria-current={tab === current ? 'page' : undefined}>
          {label}
        </Link>
      ))}
    </nav>
  );
}

/** Shows "never" without a time, unless that `isUnknown`. */
export function Ago({ time, isUnknown }: { time: Moment | undefined; isUnknown?: boolean }) {
  if (!time && isUnknown) return 'unknown';
  return (
    <span className="nowrap" title={time ? formatTime(time) : undefined}>
      {formatAgo(time)}
    </span>
  );
}
