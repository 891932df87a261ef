import { renderToStaticMarkup } from 'react-dom/server';
import { MemoryRouter } from 'react-router';
import { expect, test } from 'vitest';
import type { Operation } from '../assets/jsz';
import { OperationsCard } from './OperationsCard';

const move: Operation = {
  kind: 'move',
  account: 'A',
  stream: 'ORDERS',
  state: 'copying_messages',
  age: 12e9,
  state_age: 3e9,
  waits_for: 'the meta leader',
  last_error: 'timeout',
};

const render = (operations: Operation[]) =>
  renderToStaticMarkup(
    <MemoryRouter>
      <OperationsCard operations={operations} />
    </MemoryRouter>,
  );

test('shows an operation with its state and age', () => {
  const cells = [...render([move]).matchAll(/<td[^>]*>(.*?)<\/td>/g)].map(([, text]) => text?.replace(/\s/g, ' '));

  expect(cells).toEqual([
    'move',
    'A &gt; ORDERS',
    'copying messages',
    'the meta leader, after: timeout',
    '3 s',
    '12 s',
  ]);
});

test('shows nothing without operations', () => {
  expect(render([])).toBe('');
});
