import type { Page } from '@playwright/test';

/** The page's WebSocket, on which a test can delay what the page sends or receives. Call it before signing in. */
export async function slowLine(page: Page) {
  let rule: { text: string; direction: 'sent' | 'received' } | undefined;
  const held: Record<string, (() => void)[] | undefined> = {};
  const pass = (direction: string, send: () => void) => (held[direction] ? held[direction].push(send) : send());
  await page.routeWebSocket(/\/ws$/, (client) => {
    const server = client.connectToServer();
    client.onMessage((frame) => {
      if (rule && frame.includes(rule.text)) held[rule.direction] ??= [];
      pass('sent', () => server.send(frame));
    });
    server.onMessage((frame) => pass('received', () => client.send(frame)));
  });
  return {
    /** Delays one direction, from the moment that the page sends `text`. */
    hold(direction: 'sent' | 'received', text: string) {
      rule = { text, direction };
    },
    isHolding: () => Object.keys(held).length > 0,
    release() {
      rule = undefined;
      for (const [direction, frames = []] of Object.entries(held)) {
        delete held[direction];
        for (const send of frames) send();
      }
    },
  };
}
