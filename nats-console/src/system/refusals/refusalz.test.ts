import { expect, test } from 'vitest';
import { byCause, matching } from './refusalz';

const denied = (party: string, last: string) => ({
  cause: 'denied',
  total: 2,
  remedy: '',
  recent: [{ party, count: 1, first: last, last, error: '' }],
});
const causes = byCause([
  { server_name: 'a', causes: [{ cause: 'old', total: 9, remedy: '', recent: [] }, denied('Ann', '2030-01-01')] },
  { server_name: 'b', causes: [denied('Bob', '2030-01-02')] },
]);

test('adds up the servers, with the latest refusal first', () => {
  expect(causes).toMatchObject([
    { cause: 'denied', total: 4, recent: [{ server: 'b' }, { server: 'a' }] },
    { cause: 'old', total: 9 },
  ]);
});

test('finds a cause or a client', () => {
  expect(matching(causes, '')).toEqual(causes);
  expect(matching(causes, 'old')).toMatchObject([{ cause: 'old' }]);
  expect(matching(causes, ' ann')).toMatchObject([{ recent: [{ party: 'Ann' }] }]);
});
