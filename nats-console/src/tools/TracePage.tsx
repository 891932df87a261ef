import { headers } from '@nats-io/nats-core';
import { useMutation } from '@tanstack/react-query';
import { CircleOff, Laptop, Layers, Route, Server, Users } from 'lucide-react';
import { gather, publish, type Session, useSession } from '../nats';
import {
  Button,
  Card,
  Checkbox,
  draftOf,
  Empty,
  ErrorNotice,
  Field,
  Form,
  formatCount,
  Page,
  useUrlState,
} from '../ui';
import { isComplete, pathOf, type Step, type TraceReport } from './trace';

const ICONS = { server: Server, client: Laptop, stream: Layers, account: Users, nobody: CircleOff };
const CLIENTS_MAX = 20;

export function TracePage() {
  const session = useSession();
  const [{ subject }, setUrl] = useUrlState({ subject: '' });
  const trace = useMutation({
    mutationFn: (form: FormData) => traceMessage(session, form),
    onSuccess: (_path, form) => setUrl({ subject: draftOf(form).subject }, 'replace'),
  });
  return (
    <Page title="Trace" description="Follow a message through servers, accounts and streams">
      <Card>
        <Form onSubmit={trace.mutate}>
          <div className="row bottom">
            <Field label="Subject">
              <input
                name="subject"
                className="mono"
                required
                autoCapitalize="none"
                defaultValue={subject}
                placeholder="orders.new"
              />
            </Field>
            <Button type="submit" variant="primary" icon={Route} busy={trace.isPending}>
              Trace
            </Button>
          </div>
          <details>
            <summary>Payload and delivery</summary>
            <Field label="Payload">
              <textarea name="payload" rows={3} />
            </Field>
            <Checkbox name="deliver" label="Deliver and store the message too" />
          </details>
        </Form>
      </Card>
      <ErrorNotice error={trace.error} />
      <Card title="Path">
        {trace.data ? (
          <ul className="trace-path">
            <StepView step={trace.data} />
          </ul>
        ) : (
          <Empty icon={Route} title="Nothing traced yet">
            Each server reports where it would send the message. Nobody receives it, unless you choose so.
          </Empty>
        )}
      </Card>
    </Page>
  );
}

async function traceMessage(session: Session, form: FormData): Promise<Step> {
  const { subject, payload } = draftOf(form);
  const send = (inbox: string) => {
    if (!session.mayPublish(inbox)) {
      throw new Error(
        'Your user may not publish to its inbox, where the servers report. A trace needs that permission.',
      );
    }
    const tracing = headers();
    tracing.set('Nats-Trace-Dest', inbox);
    tracing.set('Nats-Trace-Only', String(!form.has('deliver')));
    return publish(session, subject, payload, { headers: tracing });
  };
  const path = pathOf(await gather<TraceReport>(session, send, { isComplete, waitMillis: 5000 }));
  if (!path) {
    throw new Error('The server has not reported. Check that your user may publish and subscribe to its inbox.');
  }
  return { id: 'console', kind: 'client', title: 'This console', details: [subject], next: [path] };
}

function StepView({ step }: { step: Step }) {
  const Icon = ICONS[step.kind];
  const omitted = new Set(step.next.filter(({ kind }) => kind === 'client').slice(CLIENTS_MAX));
  const next = step.next.filter((each) => !omitted.has(each));
  if (omitted.size > 0) {
    next.push({ id: 'omitted', kind: 'client', title: `and ${formatCount(omitted.size)} more`, details: [], next: [] });
  }
  const tone = step.kind === 'nobody' ? 'warn' : next.length > 0 ? 'info' : 'good';
  return (
    <li>
      <div className="step" data-tone={step.problem ? 'bad' : tone}>
        <Icon />
        <div>
          <strong>{step.title}</strong>
          {step.details.map((detail) => (
            <small key={detail}>{detail}</small>
          ))}
          {step.problem && <p>{step.problem}</p>}
        </div>
      </div>
      {next.length > 0 && (
        <ul>
          {next.map((each) => (
            <StepView key={each.id} step={each} />
          ))}
        </ul>
      )}
    </li>
  );
}
