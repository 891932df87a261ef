import { CircleHelp, LoaderCircle } from 'lucide-react';
import { Link } from 'react-router';
import { formatCount, Pager, pageOf, TONE_ICONS, useUrlState } from '../ui';
import { type Check, type Finding, findingsOf, keyOf, TOPICS, verdictOf } from './findings';

/** So that a thousand findings of one topic do not hide the others. */
const SHOWN_PER_TOPIC = 3;

const SEVERITIES = {
  problem: { label: 'Problem', tone: 'bad', Icon: TONE_ICONS.bad },
  warning: { label: 'Warning', tone: 'warn', Icon: TONE_ICONS.warn },
  unchecked: { label: 'Unknown', tone: 'neutral', Icon: CircleHelp },
};

/** The verdict and its findings. `scope` says what the checks cover. */
export function Health({ checks, scope }: { checks: Check[]; scope: string }) {
  const findings = findingsOf(checks);
  const running = checks.filter((check) => !check.findings && !check.error).map(({ name }) => name);
  const { tone, title } = verdictOf(findings, running.length > 0);
  const Icon = TONE_ICONS[tone];
  return (
    <section className="card health" aria-label="Health">
      <div className="verdict" data-tone={tone}>
        {running.length > 0 && findings.length === 0 ? <LoaderCircle className="spin" /> : <Icon />}
        <div>
          <h2 aria-live="polite">{title}</h2>
          <p className="muted">{running.length > 0 ? `Not checked yet: ${running.join(', ')}.` : scope}</p>
        </div>
      </div>
      {findings.length > 0 && <Findings findings={findings} />}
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
          <Item key={keyOf(finding)} {...finding} />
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

function Item({ severity, title, text, to }: Finding) {
  const { label, tone, Icon } = SEVERITIES[severity];
  return (
    <li data-tone={tone}>
      <Icon role="img" aria-label={label} />
      <div>
        <strong>{to ? <Link to={to}>{title}</Link> : title}</strong>
        <p className="muted">{text}</p>
      </div>
    </li>
  );
}
