import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { ApiError, requestJson, useSession } from '../nats';
import { brokerSubject } from '../streams/api';
import { type RedriveCall, type RedriveStatus, redriveSequences } from './redrive';

function noneIfUnknown(error: unknown) {
  if (error instanceof ApiError && error.status === 404) return null;
  throw error;
}

/** The redrive of a stream: that of a selection on this page, or else the server's latest, whoever has started it. */
export function useRedrive(stream: string) {
  const { nc } = useSession();
  const queries = useQueryClient();
  const [ofSelection, setOfSelection] = useState<RedriveStatus>();
  const isCancelled = useRef(false);
  const queryKey = ['redrive', stream];
  const call: RedriveCall = (operation, body) => requestJson(nc, brokerSubject(`REDRIVE.${operation}`, stream), body);

  const latest = useQuery({
    queryKey,
    queryFn: () => call('STATUS').catch(noneIfUnknown),
    refetchInterval: ({ state: { data } }) => (data?.state === 'running' || !!data?.unacknowledged) && 1000,
  });
  const onSettled = () => void queries.invalidateQueries();
  const cancellation = useMutation({ mutationFn: () => call('CANCEL'), onSettled });
  const selection = useMutation({
    mutationFn: (sequences: number[]) => {
      isCancelled.current = false;
      return redriveSequences(call, sequences, () => isCancelled.current, setOfSelection);
    },
    onError: () => setOfSelection(undefined),
    onSettled,
  });

  return {
    status: ofSelection ?? latest.data,
    unacknowledged: latest.data?.unacknowledged ?? 0,
    error: selection.error ?? cancellation.error ?? latest.error,
    startSelected: selection.mutate,
    async startAll(request: { filter: string; rate: number }) {
      queries.setQueryData(queryKey, await call('START', request));
      setOfSelection(undefined);
      selection.reset();
      cancellation.reset();
    },
    cancel() {
      if (selection.isPending) isCancelled.current = true;
      else cancellation.mutate();
    },
  };
}
