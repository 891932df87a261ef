import { Notice } from '../ui';
import { useDiscovery } from './useDiscovery';

/** Warns if the stream that is about to be deleted receives dead letters. */
export function DeadLetterNotice({ stream }: { stream: string }) {
  return (
    useDiscovery().names.includes(stream) && (
      <Notice tone="warn">
        This stream receives dead letters. Without it, consumers hold the messages that they give up on, and may stop.
      </Notice>
    )
  );
}
