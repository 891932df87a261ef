package dev.natsbroker.broker.jetstream.stream.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A message visits only the consumers that it matches. */
class StreamListenersTest {
    private static final byte[] SUBJECT = "a.b".getBytes(StandardCharsets.UTF_8);

    private final StreamListeners listeners = new StreamListeners();

    @Test
    void shouldVisitEachMatchingConsumerOnceAndNoOther() {
        Recording matching = add("a.*", "*.b");
        Recording other = add("a.c");

        listeners.stored(1, SUBJECT, 0, SUBJECT.length);
        listeners.committed(1);
        listeners.removed(1, SUBJECT, 0, SUBJECT.length, 0);

        assertThat(matching.calls).containsExactly("stored 1", "committed 1", "removed 1");
        assertThat(other.calls).isEmpty();
    }

    @Test
    void shouldNotifyOfCommitsUntilTheLastMatchIsCommitted() {
        Recording matching = add("a.b");

        listeners.stored(2, SUBJECT, 0, SUBJECT.length);
        listeners.committed(1);
        listeners.committed(2);
        listeners.committed(3);

        assertThat(matching.calls).containsExactly("stored 2", "committed 1", "committed 2");
    }

    private Recording add(String... filters) {
        Recording listener = new Recording(SubjectFilter.of(List.of(filters)), new ArrayList<>());
        listeners.add(listener, 0);
        listeners.committed(0);
        listener.calls.clear();
        return listener;
    }

    private static final class Recording implements StreamListener {
        private final SubjectFilter filter;
        private final List<String> calls;

        Recording(SubjectFilter filter, List<String> calls) {
            this.filter = filter;
            this.calls = calls;
        }

        @Override
        public SubjectFilter indexedFilter() {
            return filter;
        }

        @Override
        public void stored(long sequence) {
            calls.add("stored " + sequence);
        }

        @Override
        public void committed(long sequence) {
            calls.add("committed " + sequence);
        }

        @Override
        public void removed(
                long sequence,
                byte[] subject,
                int subjectOffset,
                int subjectLength,
                long bytes,
                @Nullable MissCause cause) {
            calls.add("removed " + sequence);
        }

        @Override
        public void purged(byte[] purged, long fromSequence, long toSequence, long first, MissCause cause) {}

        @Override
        public boolean isInterestedIn(byte[] subject, int offset, int length) {
            return filter.matches(subject, offset, length);
        }

        @Override
        public boolean needs(long sequence) {
            return false;
        }

        @Override
        public void streamUpdated() {}

        @Override
        public void streamClosed(boolean deleted) {}
    }
}
