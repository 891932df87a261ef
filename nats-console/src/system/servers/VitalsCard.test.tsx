import { renderToStaticMarkup } from 'react-dom/server';
import { MemoryRouter } from 'react-router';
import { expect, test } from 'vitest';
import { VitalsCard } from './VitalsCard';
import type { Vitals } from './varz';

const heap = { live: 1024, max: 2048, full: false };
const textOf = (vitals: Vitals) =>
  renderToStaticMarkup(
    <MemoryRouter>
      <VitalsCard vitals={vitals} />
    </MemoryRouter>,
  )
    .replace(/(<[^>]*>|\s)+/g, ' ')
    .trim();

test('leaves out what a server does not have', () => {
  expect(textOf({ heap })).toBe('Vital signs Heap after a collection 1 KiB of 2 KiB');
});

test('marks what the server has found wrong', () => {
  const text = textOf({
    heap,
    disk: { syncs: { count: 9, mean: 2e9, max: 5e9 }, running: 3e9, slow: true, failures: 4, write_error: 'EROFS' },
    clock: { offset: 9e9, wrong: true, peers: [{ server: 'b', offset: -9e9, wrong: false }] },
    links: {
      lost: { route: 7, gateway: 0 },
      recent: [{ kind: 'route', server: 'b', lost: 7, last: '2030-01-01', reason: 'Read Error', flapping: true }],
    },
  });

  expect(text).toContain('2 s on average, 5 s at most Slow Unfinished sync for 3 s');
  expect(text).toContain('EROFS Not writable');
  expect(text).toContain('9 s ahead of the majority Wrong Clock of b 9 s behind this server Links');
  expect(text).toContain('route to b Flapping Read Error 7');
});
