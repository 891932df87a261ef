import { errors } from '@nats-io/nats-core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { createContext, type ReactNode, use, useEffect, useRef, useState } from 'react';
import { type Session, useSession } from '../nats';
import { Notice } from './states';

const TOAST_MILLIS = 5000;
const ToastContext = createContext((_toast: { text: string }) => {});

export function Toasts({ children }: { children: ReactNode }) {
  const [toast, setToast] = useState<{ text: string }>();
  useEffect(() => {
    const timer = toast && setTimeout(() => setToast(undefined), TOAST_MILLIS);
    return () => clearTimeout(timer);
  }, [toast]);
  return (
    <ToastContext value={setToast}>
      {children}
      <div className="toast" role="status">
        {toast && <Notice tone="good">{toast.text}</Notice>}
      </div>
    </ToastContext>
  );
}

/** Changes something, and returns the sentence that confirms it. `signal` aborts when its dialog or page is closed. */
export type Action<Input = void> = (session: Session, input: Input, signal: AbortSignal) => Promise<string>;

/** After the action, its sentence is shown and the page's data is loaded again. The caller shows its `error`. */
export function useAction<Input = void>(action: Action<Input>, onDone?: () => void) {
  const session = useSession();
  const queries = useQueryClient();
  const toast = use(ToastContext);
  const running = useRef<AbortController>(undefined);
  useEffect(() => () => running.current?.abort(), []);
  return useMutation({
    mutationFn: (input: Input) => {
      running.current = new AbortController();
      return action(session, input, running.current.signal).catch((error) => {
        throw error instanceof errors.TimeoutError
          ? new Error('No response came in time. The action may still take effect, so check before you try again.')
          : error;
      });
    },
    onSuccess: (text) => {
      toast({ text });
      onDone?.();
    },
    onSettled: () => void queries.invalidateQueries(),
  });
}
