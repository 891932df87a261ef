import { Download } from 'lucide-react';
import { type Action, ActionButton, download, Field, plural, textOf } from '../../ui';
import { forEachLimited } from '../concurrency';
import { EXPORT_FORMATS } from './export';
import { getMessage, type MessageRow } from './stored';

/** Rows have only the beginning of their payloads, so the messages are read again. */
export function ExportButton({ stream, rows }: { stream: string; rows: MessageRow[] }) {
  const save: Action<FormData> = async (session, form, signal) => {
    const extension = textOf(form, 'format') as keyof typeof EXPORT_FORMATS;
    const { head, line } = EXPORT_FORMATS[extension];
    const lines = new Map<number, Blob>();
    await forEachLimited(rows, signal, async ({ seq }) => {
      const message = await getMessage(session, stream, { seq });
      if (message) lines.set(seq, new Blob([line(message)]));
    });
    signal.throwIfAborted();
    download(`${stream}.${extension}`, new Blob([head, ...rows.flatMap(({ seq }) => lines.get(seq) ?? [])]));
    const gone = rows.length - lines.size;
    return `Exported ${plural(lines.size, 'message')}${gone > 0 ? `; the stream no longer has the other ${gone}` : ''}.`;
  };
  return (
    <ActionButton
      title={`Export ${plural(rows.length, 'message')}`}
      verb="Export"
      icon={Download}
      disabled={rows.length === 0}
      action={save}
      canAbort
    >
      <Field label="Format" hint="In CSV, an apostrophe precedes whatever a spreadsheet would take for a formula.">
        <select name="format">
          {Object.entries(EXPORT_FORMATS).map(([extension, { label }]) => (
            <option key={extension} value={extension}>
              {label}
            </option>
          ))}
        </select>
      </Field>
    </ActionButton>
  );
}
