package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.stream.read.DirectGet;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What a stream listens to: its subjects, and direct gets if it answers them. Owned by the lane. */
final class StreamSubscriptions {
    /** All servers that can answer a direct get are one queue group. */
    static final String DIRECT_QUEUE = "_sys_";

    static final String DIRECT_PREFIX = "$JS.API.DIRECT.GET.";

    /** What a subscription costs, in the units of {@link dev.natsbroker.broker.jetstream.store.Steps#step}. */
    private static final int COST = 4;

    private final Stream stream;
    private final DirectGet directGet;
    private final Map<String, Subscription> subjects = new LinkedHashMap<>();
    private CompletableFuture<Void> listening = CompletableFuture.completedFuture(null);
    private boolean answersForOrigin;
    private final Map<String, Subscription> direct = new LinkedHashMap<>();

    StreamSubscriptions(Stream stream) {
        this.stream = stream;
        this.directGet = new DirectGet(stream);
    }

    /** Does what the configuration says. */
    void update() {
        StreamConfig config = stream.config();
        listenTo(new LinkedHashSet<>(config.subjects()));
        Set<String> wantedDirect = new LinkedHashSet<>();
        if (config.allowDirect()) {
            wantedDirect.add(config.name());
        }
        if (answersForOrigin
                && config.mirrorDirect()
                && config.mirror() != null
                && config.mirror().external() == null) {
            wantedDirect.add(config.mirror().name());
        }
        drop(
                direct,
                wantedDirect.stream()
                        .flatMap(name -> java.util.stream.Stream.of(name, name + ".>"))
                        .collect(java.util.stream.Collectors.toSet()));
        wantedDirect.forEach(this::answerDirect);
    }

    /** Fulfilled when the stream listens to what was wanted last. */
    CompletableFuture<Void> listening() {
        return listening;
    }

    /** In steps: there may be tens of thousands. */
    private void listenTo(Set<String> wanted) {
        Queue<String> changes = new ArrayDeque<>();
        subjects.keySet().stream().filter(subject -> !wanted.contains(subject)).forEach(changes::add);
        wanted.stream().filter(subject -> !subjects.containsKey(subject)).forEach(changes::add);
        CompletableFuture<Void> done = new CompletableFuture<>();
        listening = done;
        stream.lane().work().begin(work -> {
            int left = work;
            while (left > 0 && listening == done && !changes.isEmpty()) { // else something else is wanted now
                change(changes.remove());
                left -= COST;
            }
            if (left > 0) {
                done.complete(null);
            }
            return Math.max(0, left);
        });
    }

    /** Begins to listen to a subject, or ends that. */
    private void change(String subject) {
        Subscription present = subjects.remove(subject);
        if (present == null) {
            subjects.put(subject, stream.host().subscribe(subject, null, stream));
        } else {
            stream.host().unsubscribe(present);
        }
    }

    /** The mirror has come far enough to answer direct gets of its origin. */
    void answerForOrigin() {
        if (!answersForOrigin) {
            answersForOrigin = true;
            update();
        }
    }

    private void answerDirect(String name) {
        direct.computeIfAbsent(
                name, end -> stream.host().subscribe(DIRECT_PREFIX + end, DIRECT_QUEUE, directGet.requests()));
        direct.computeIfAbsent(
                name + ".>",
                end -> stream.host().subscribe(DIRECT_PREFIX + end, DIRECT_QUEUE, directGet.lastBySubject()));
    }

    private void drop(Map<String, Subscription> present, Set<String> wanted) {
        present.entrySet().removeIf(entry -> {
            boolean gone = !wanted.contains(entry.getKey());
            if (gone) {
                stream.host().unsubscribe(entry.getValue());
            }
            return gone;
        });
    }

    /** Listens to nothing any more. */
    void close() {
        listenTo(Set.of());
        drop(direct, Set.of());
    }
}
