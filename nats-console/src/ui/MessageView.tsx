import type { MsgHdrs } from '@nats-io/nats-core';
import type { ReactNode } from 'react';
import { Code } from './Code';
import { type PayloadScope, PayloadView } from './formats/PayloadView';
import { Facts } from './layout';
import { SHOWN_BYTES_MAX } from './payload';

/** The status and the header lines of a message. The client parses them on access, and throws for some that servers pass on. */
export function headerLines(headers: () => MsgHdrs | undefined): string {
  try {
    const all = headers();
    const status = all?.code ? [`Status: ${all.code} ${all.description}`.trim()] : [];
    const lines = [...(all ?? [])].flatMap(([name, values]) => values.map((value) => `${name}: ${value}`));
    return [...status, ...lines].join('\n');
  } catch {
    return '(malformed headers)';
  }
}

export function MessageView({
  facts,
  headers,
  data,
  scope,
}: {
  facts: Record<string, ReactNode>;
  headers: string;
  data: Uint8Array;
  scope: PayloadScope;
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
      <PayloadView data={data} headers={headers} scope={scope} />
    </div>
  );
}
