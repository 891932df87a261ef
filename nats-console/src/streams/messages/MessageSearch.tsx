import {
  Button,
  Card,
  ErrorNotice,
  Field,
  Form,
  formatCount,
  Notice,
  Pager,
  pageOf,
  plural,
  Table,
  textOf,
  useUrlState,
} from '../../ui';
import { ExportButton } from './ExportButton';
import { MessageDrawer } from './MessageDrawer';
import { MESSAGE_COLUMNS } from './Messages';
import { type Search, useSearch } from './search';

export function MessageSearch({ stream }: { stream: string }) {
  const { search, start, cancel } = useSearch(stream);
  const [{ page }, setUrl] = useUrlState({ page: '1' });

  function submit(form: FormData) {
    setUrl({ page: 1 }, 'replace');
    void start({
      text: textOf(form, 'text'),
      subject: textOf(form, 'subject').trim(),
      from: Number(textOf(form, 'from')),
    });
  }

  return (
    <>
      <Form className="row bottom" onSubmit={submit}>
        <Field label="Text in payload or headers">
          <input name="text" placeholder="Any" autoCapitalize="none" />
        </Field>
        <Field label="Subject filter">
          <input name="subject" className="mono" placeholder=">" autoCapitalize="none" />
        </Field>
        <Field label="From sequence">
          <input name="from" type="number" min={1} />
        </Field>
        <Button type="submit" variant="primary">
          Search
        </Button>
      </Form>
      <ErrorNotice error={search?.error} />
      {search && <Progress search={search} onCancel={cancel} />}
      {search && search.matches.length > 0 && (
        <Card actions={<ExportButton stream={stream} rows={search.matches} />}>
          <Table
            label="Matches"
            columns={MESSAGE_COLUMNS}
            rows={pageOf(search.matches, page)}
            rowKey={({ seq }) => seq}
          />
          <Pager page={page} total={search.matches.length} onChange={(page) => setUrl({ page })} />
        </Card>
      )}
      <MessageDrawer stream={stream} />
    </>
  );
}

function Progress({
  search: { state, first, last, next, matches },
  onCancel,
}: {
  search: Search;
  onCancel: () => void;
}) {
  const rest = `To continue, search from sequence ${next}.`;
  const outcome = {
    running: `Searching, with ${formatCount(Math.max(0, last + 1 - next))} sequences to go.`,
    done: 'The search is complete.',
    full: `The page keeps no more. ${rest}`,
    cancelled: `The search was cancelled. ${rest}`,
    failed: `The search has failed. ${next > 0 ? rest : ''}`,
  }[state];
  return (
    <Notice tone={state === 'running' || state === 'done' ? 'info' : 'warn'}>
      <p aria-live={state === 'running' ? 'off' : 'polite'}>
        Found {plural(matches.length, 'message')}. {outcome}
      </p>
      {state === 'running' && (
        <div className="row">
          <progress className="share" aria-label="Progress" value={next - first} max={Math.max(1, last + 1 - first)} />
          <Button onClick={onCancel}>Cancel the search</Button>
        </div>
      )}
    </Notice>
  );
}
