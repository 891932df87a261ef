import type { Msg, Subscription } from '@nats-io/nats-core';
import { useEffect, useState } from 'react';
import { checkSubject, useSession } from '../nats';
import { formatBytes, formatCount, headerLines } from '../ui';

const KEPT_MAX = 200;
const RENDER_MILLIS = 250;

// Beyond these, the page would become a slow consumer, and the server would stall the publishers for it.
const MESSAGES_PER_SECOND_MAX = 10_000;
const BYTES_PER_SECOND_MAX = 16 << 20;

export interface Received {
  number: number;
  time: number;
  subject: string;
  reply: string | undefined;
  headers: string;
  data: Uint8Array;
}

/** The latest messages of a subject, newest first. */
export function useSubscription(subject: string, isActive: boolean) {
  const { nc } = useSession();
  const [messages, setMessages] = useState<Received[]>([]);
  const [isListening, setListening] = useState(false);
  const [error, setError] = useState<unknown>();

  useEffect(() => {
    if (!isActive) {
      return;
    }
    let subscription: Subscription | undefined;
    let arrived: [Msg, number][] = [];
    let second = { start: 0, messages: 0, bytes: 0 };

    function receive(message: Msg) {
      const now = Date.now();
      arrived.push([message, now]);
      second = now - second.start < 1000 ? second : { start: now, messages: 0, bytes: 0 };
      second.bytes += message.data.length;
      if (++second.messages > MESSAGES_PER_SECOND_MAX || second.bytes > BYTES_PER_SECOND_MAX) {
        subscription?.unsubscribe();
        setError(
          new Error(
            `Stopped at more than ${formatCount(MESSAGES_PER_SECOND_MAX)} messages or ${formatBytes(BYTES_PER_SECOND_MAX)} a second, so as not to slow the publishers. Choose a narrower subject.`,
          ),
        );
      }
    }

    function render() {
      const count = arrived.length;
      const newest = arrived.slice(-KEPT_MAX).reverse();
      arrived = [];
      if (count > 0) {
        setMessages((older) =>
          [
            ...newest.map(([message, time], i) => copyOf(message, time, (older[0]?.number ?? 0) + count - i)),
            ...older,
          ].slice(0, KEPT_MAX),
        );
      }
    }

    async function subscribe() {
      subscription = nc.subscribe(checkSubject(subject, 'filter'), {
        callback: (failure, message) => (failure ? setError(failure) : receive(message)),
      });
      await nc.flush();
      setListening(!subscription.isClosed());
    }

    subscribe().catch(setError);
    const timer = setInterval(render, RENDER_MILLIS);
    return () => {
      clearInterval(timer);
      subscription?.unsubscribe();
      setListening(false);
      setError(undefined);
    };
  }, [nc, subject, isActive]);

  return { messages, error, isListening: isListening && !error, clear: () => setMessages([]) };
}

function copyOf(message: Msg, time: number, number: number): Received {
  return {
    number,
    time,
    subject: message.subject,
    reply: message.reply,
    headers: headerLines(() => message.headers),
    data: message.data.slice(),
  };
}
