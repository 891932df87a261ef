import { expect, test } from 'vitest';
import { checkSubject, permits } from './subjects';

test.each([
  [undefined, 'a', true],
  [{ allow: ['a.>'] }, 'a', false],
  [{ allow: ['a.*'] }, 'a.b', true],
  [{ allow: ['a.b.c'] }, 'a.>', true],
  [{ deny: ['a.*'] }, 'a.>', true],
  [{ allow: ['>'], deny: ['a.>'] }, 'a.*', false],
])('%j permits %s: %s', (rules, subject, expected) => {
  expect(permits(rules, subject)).toBe(expected);
});

test.each(['', 'a..b', 'a b', 'a 0\r\n\r\nPUB b', 'a.>.b', 'a.*'])(
  'rejects %j as the subject of a message',
  (subject) => {
    expect(() => checkSubject(subject)).toThrow(`“${subject}”`);
  },
);
