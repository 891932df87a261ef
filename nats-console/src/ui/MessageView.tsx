import type { MsgHdrs } from '@nats-io/nats-core';
import { Download } from 'lucide-react';
import { type ReactNode, useMemo, useState } from 'react';
import { IconButton, Segmented } from './controls';
import { formatBytes } from './format';
import { Facts } from './layout';
import { decodeText, download, hexDump, indentJson, SHOWN_BYTES_MAX } from './payload';
import { Notice } from './states';

const JSON_TOKEN = /("(?:[^"\\]|\\.)*":?|[-\w.+]+)/;

/** Preformatted text; indented JSON is coloured. */
export function Code({ text, syntax = 'text' }: { text: string; syntax?: 'text' | 'json' | 'hex' }) {
  const kindOf = (token: string) => (token.endsWith(':') ? 'name' : token.startsWith('"') ? 'string' : 'literal');
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
    <pre className="code" data-syntax={syntax} tabIndex={0}>
      {syntax === 'json'
        ? text.split(JSON_TOKEN).map((token, i) =>
            i % 2 ? (
              // biome-ignore lint/suspicious/noArrayIndexKey: a token has no identity but its position
              <span key={i} data-token={kindOf(token)}>
                {token}
              </span>
            ) : (
              token
            ),
          )
        : text}
    </pre>
  );
}

/** A payload as JSON, text or hex. */
export function PayloadView({ data, fileName = 'payload' }: { data: Uint8Array; fileName?: string }) {
  const [chosen, setChosen] = useState('');
  const { best, json } = useMemo(() => {
    const text = decodeText(data);
    const json = text && indentJson(text);
    return { json, best: json ? 'json' : text === undefined ? 'hex' : 'text' };
  }, [data]);
  if (data.length === 0) {
    return <p className="muted">The payload is empty.</p>;
  }
  const formats: Record<string, string> = { ...(json ? { json: 'JSON' } : {}), text: 'Text', hex: 'Hex' };
  const format = chosen in formats ? chosen : best;
  const shown = data.subarray(0, SHOWN_BYTES_MAX);
  return (
    <div className="stack tight">
      <div className="row spread">
        <Segmented label="Format" options={formats} value={format} onChange={setChosen} />
        <span className="row muted">
          {formatBytes(data.length)}
          <IconButton icon={Download} label="Download the payload" onClick={() => download(fileName, data)} />
        </span>
      </div>
      {shown.length < data.length && (
        <Notice>Only the first {formatBytes(shown.length)} are shown. Download the payload for the rest.</Notice>
      )}
      {format === 'json' && json && <Code syntax="json" text={json} />}
      {format === 'text' && <Code text={new TextDecoder().decode(shown)} />}
      {format === 'hex' && <Code syntax="hex" text={hexDump(shown)} />}
    </div>
  );
}

/** The header lines of a message. The client parses them on access, and throws for some that servers pass on. */
export function headerLines(headers: () => MsgHdrs | undefined): string {
  try {
    return [...(headers() ?? [])].flatMap(([name, values]) => values.map((value) => `${name}: ${value}`)).join('\n');
  } catch {
    return '(malformed headers)';
  }
}

export function MessageView({
  facts,
  headers,
  data,
}: {
  facts: Record<string, ReactNode>;
  headers: string;
  data: Uint8Array;
}) {
  return (
    <div className="stack">
      <Facts facts={facts} />
      {headers && (
        <div className="stack tight">
          <h3>Headers</h3>
          <Code text={headers.length > SHOWN_BYTES_MAX ? `${headers.slice(0, SHOWN_BYTES_MAX)}…` : headers} />
        </div>
      )}
      <PayloadView data={data} />
    </div>
  );
}
