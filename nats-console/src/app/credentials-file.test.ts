import { expect, test } from 'vitest';
import { readCredentials } from './credentials-file';

const jwt = 'eyJhbGc.eyJzdWI.c2ln-';
const seed = `SU${'A'.repeat(56)}`;
const text = `-----BEGIN NATS USER JWT-----\n${jwt}\n------END NATS USER JWT------\n\n-----BEGIN USER NKEY SEED-----\n${seed}\n------END USER NKEY SEED------\n`;
const utf8 = (content: string) => new TextEncoder().encode(content);

test('reads credentials as editors save them', () => {
  const utf16 = Uint8Array.from([0xff, 0xfe, ...[...utf8(text)].flatMap((byte) => [byte, 0])]);
  const wrapped = utf8(text.replace('.eyJ', '\r\n  .eyJ'));

  for (const file of [utf8(`\uFEFF${text}`), utf16, wrapped]) expect(readCredentials(file)).toEqual({ jwt, seed });
  expect(readCredentials(utf8(`${seed}\r\n`))).toEqual({ seed });
});
