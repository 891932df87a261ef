import { useMutation } from '@tanstack/react-query';
import { Send } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { publish, type Session, useSession } from '../nats';
import { findAddress } from '../partitions/api';
import {
  Button,
  Card,
  draftOf,
  Empty,
  ErrorNotice,
  Field,
  Form,
  formatClock,
  formatNanos,
  headerLines,
  MessageFields,
  MessageView,
  Notice,
  Page,
  Segmented,
  useUrlState,
} from '../ui';
import { explainUnavailable, request } from './request';

export function PublishPage() {
  const session = useSession();
  const [{ mode, subject }, setUrl] = useUrlState({ mode: 'publish', subject: '' });
  const isRequest = mode === 'request';
  const send = useMutation({
    mutationFn: (form: FormData) => sendMessage(session, form, isRequest),
    onSuccess: (sent) => setUrl({ subject: sent.subject }, 'replace'),
  });
  const response = send.data?.response;
  const unavailable = response ? explainUnavailable(response) : undefined;
  const result = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (send.data || send.error) {
      result.current?.scrollIntoView({ block: 'nearest' }); // on a telephone it is below the form
    }
  }, [send.data, send.error]);
  return (
    <Page title="Publish" description="Send a message, or a request and see its response">
      <div className="columns">
        <Card>
          <Form onSubmit={send.mutate}>
            <Segmented
              label="Mode"
              options={{ publish: 'Message', request: 'Request' }}
              value={mode}
              onChange={(next) => setUrl({ mode: next })}
            />
            <MessageFields subject={subject} />
            {isRequest && (
              <Field label="Timeout in seconds">
                <input name="timeout" type="number" required min={1} max={600} defaultValue={5} />
              </Field>
            )}
            <div className="row end">
              <Button type="submit" variant="primary" icon={Send} busy={send.isPending}>
                Send
              </Button>
            </div>
          </Form>
        </Card>
        <Card title="Result">
          <div ref={result} aria-live="polite">
            <ErrorNotice error={send.error} />
            {send.isIdle && (
              <Empty icon={Send} title="Nothing sent yet">
                A request to the subject of a stream shows its acknowledgement.
              </Empty>
            )}
            {send.data?.address && (
              <Notice>
                Its key belongs to {send.data.address.place}, so it was sent as {send.data.address.subject}.
              </Notice>
            )}
            {unavailable && <Notice tone="warn">{unavailable}</Notice>}
            {send.data &&
              (response ? (
                <MessageView
                  facts={{ 'Round trip': formatNanos(send.data.nanos) }}
                  headers={headerLines(() => response.headers)}
                  data={response.data}
                  scope={{ subject: send.data.subject, variant: 'responses' }}
                />
              ) : (
                <Notice tone="good">
                  Published to {send.data.subject} at {formatClock(send.submittedAt)}.
                </Notice>
              ))}
          </div>
        </Card>
      </div>
    </Page>
  );
}

async function sendMessage(session: Session, form: FormData, isRequest: boolean) {
  const { subject, headers, payload } = draftOf(form);
  // nats-server does not find the partition of the plain subject.
  const address = await findAddress(session, { subject, headers });
  const target = address?.subject ?? subject;
  const start = performance.now();
  const response = isRequest
    ? await request(session, { subject: target, payload, headers }, 1000 * Number(form.get('timeout')))
    : await publish(session, target, payload, { headers });
  return { subject, address, response, nanos: 1e6 * (performance.now() - start) };
}
