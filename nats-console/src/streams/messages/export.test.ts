import { expect, test } from 'vitest';
import { csvCell } from './export';

test.each([
  ['=1+1', `"'=1+1"`],
  [' @SUM(A1)', `"' @SUM(A1)"`],
  ['a;-1', `"a;'-1"`],
  ['a\n+1', `"a\n'+1"`],
  ['{"a":[1,-2]}', '"{""a"":[1,-2]}"'],
])('writes %j as text', (text, cell) => {
  expect(csvCell(text)).toBe(cell);
});
