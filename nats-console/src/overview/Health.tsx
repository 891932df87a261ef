import { BellOff, CircleHelp, LoaderCircle } from 'lucide-react';
import { Link } from 'react-router';
import { type Session, useOutage, useSession } from '../nats';
import { Ago, Facts, formatCount, Pager, pageOf, path, TONE_ICONS, useUrlState } from '../ui';
import {
  type Finding,
  failures,
  inOrder,
  joinLaggingReplicas,
  OWN_SERVER_SILENT,
  partitionsOf,
  silenceOf,
  TOPICS,
  verdictOf,
} from './findings';
import { SilenceButton } from './SilenceButton';
import { useFindings } from './use-findings';

/** So that a thousand findings of one topic do not hide the others. */
const SHOWN_PER_TOPIC = 3;

const SEVERITIES = {
  problem: { label: 'Problem', tone: 'bad', Icon: TONE_ICONS.bad },
  warning: { label: 'Warning', tone: 'warn', Icon: TONE_ICONS.warn },
  unchecked: { label: 'Unknown', tone: 'neutral', Icon: CircleHelp },
};

/** The verdict and its findings. `scope` says what they cover; `checks` are the page's other requests, and `missing` the servers that have not answered them. */
export function Health({
  scope,
  checks,
  missing = [],
}: {
  scope: string;
  checks: Record<string, { data: unknown; error: unknown }>;
  missing?: string[];
}) {
  const { report, error } = useFindings();
  const outage = useOutage();
  const errors = Object.fromEntries(Object.entries(checks).map(([what, check]) => [what, check.error]));
  const reported = joinLaggingReplicas(
    inOrder([...(report?.findings ?? []), ...failures({ findings: error, ...errors })]),
  );
  const findings = outage ? [OWN_SERVER_SILENT] : reported.length > 0 ? reported : silenceOf(missing);
  const isChecking = !report || Object.values(checks).some(({ data }) => data === undefined);
  const { tone, title } = verdictOf(findings, isChecking);
  const Icon = TONE_ICONS[tone];
  return (
    <section className="card health" aria-label="Health">
      <div className="verdict" data-tone={tone}>
        {isChecking && findings.length === 0 ? <LoaderCircle className="spin" /> : <Icon />}
        <div>
          <h2 aria-live="polite">{title}</h2>
          <p className="muted">{scope}</p>
        </div>
      </div>
      {findings.length > 0 && <Findings findings={findings} />}
      {report && report.silenced.length > 0 && <Silenced findings={report.silenced} />}
    </section>
  );
}

function Findings({ findings }: { findings: Finding[] }) {
  const [{ topic, page }, update] = useUrlState({ topic: '', page: '1' });
  const groups = Object.entries(TOPICS).map(([key, label]) => ({
    key,
    label,
    all: findings.filter((each) => each.topic === key),
  }));
  const chosen = groups.find(({ key }) => key === topic);
  const first = new Set(groups.flatMap(({ all }) => all.slice(0, SHOWN_PER_TOPIC)));
  const shown = chosen ? pageOf(chosen.all, page) : findings.filter((each) => first.has(each));
  return (
    <>
      <ul aria-label="Findings">
        {shown.map((finding) => (
          <Item key={finding.id} finding={finding} />
        ))}
      </ul>
      {chosen && <Pager page={page} total={chosen.all.length} onChange={(next) => update({ page: next })} />}
      <footer className="row">
        {chosen ? (
          <Link to="/">Show all topics</Link>
        ) : (
          groups
            .filter(({ all }) => all.length > SHOWN_PER_TOPIC)
            .map(({ key, label, all }) => (
              <Link key={key} to={`?topic=${key}`}>
                {formatCount(all.length - SHOWN_PER_TOPIC)} more about {label.toLowerCase()}
              </Link>
            ))
        )}
      </footer>
    </>
  );
}

function Silenced({ findings }: { findings: Finding[] }) {
  const [{ silenced: page }, update] = useUrlState({ silenced: '1' });
  const session = useSession();
  return (
    <>
      <ul aria-label="Silenced findings">
        {pageOf(findings, page).map((finding) => (
          <li key={finding.id} data-tone="neutral">
            <BellOff role="img" aria-label="Silenced" />
            <div>
              <Link to={pageAbout(finding, session) ?? '/'}>{finding.title}</Link>
              <p className="muted">Silenced: {finding.reason}</p>
              <SilenceButton finding={finding} />
            </div>
          </li>
        ))}
      </ul>
      <Pager page={page} total={findings.length} onChange={(next) => update({ silenced: next })} />
    </>
  );
}

function Item({ finding }: { finding: Finding }) {
  const { severity, title, cause, remedy, since, last, account_name } = finding;
  const { label, tone, Icon } = SEVERITIES[severity];
  const session = useSession();
  const to = pageAbout(finding, session);
  return (
    <li data-tone={tone}>
      <Icon role="img" aria-label={label} />
      <div>
        <strong>{to ? <Link to={to}>{title}</Link> : title}</strong>
        <Facts
          facts={{
            Account: session.isSystem && account_name,
            Cause: `${partitionsOf(finding)} ${cause}`.trim(),
            Remedy: remedy,
            Noticed: since && <Ago time={since} />,
            'Last occurred': last && <Ago time={last} />,
          }}
        />
        <SilenceButton finding={finding} />
      </div>
    </li>
  );
}

function pageAbout(finding: Finding, session: Session) {
  const {
    kind,
    account,
    server,
    stream,
    consumer,
    cid,
    reporter,
    partitioned_stream: whole,
    partitions = [],
  } = finding;
  if (cid && reporter) {
    return path`/connections?state=${kind === 'client_slow' ? 'open' : 'closed'}&cid=${cid}&on=${reporter}`;
  }
  if (!stream || !account) return server && session.serverApi ? path`/servers/${server}` : undefined;
  if (whole && partitions.length !== 1 && !session.isSystem) return path`/partitioned/${whole}`;
  if (whole === stream) return undefined; // the system account has no page for the whole
  if (session.isSystem) {
    return path`/accounts/${account}/streams/${stream}` + (consumer ? path`?consumer=${consumer}` : '');
  }
  if (consumer) return path`/streams/${stream}/consumers/${consumer}`;
  return kind === 'dead_letters' ? path`/dead-letters/${stream}` : path`/streams/${stream}`;
}
