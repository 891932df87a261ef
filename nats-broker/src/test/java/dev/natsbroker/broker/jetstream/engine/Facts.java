package dev.natsbroker.broker.jetstream.engine;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What the client, the models of streams and the device share. */
final class Facts {
    /** What may be in streams: subject and payload of what was published, and how often. */
    final Map<String, Integer> published = new HashMap<>();

    /** Whether the device was full at some time of the present life: what comes by itself may be missing. */
    boolean wasFull;

    /** Whether the disk has failed a read in this life. */
    boolean hasFailedReads;

    /** The latest date that the wall clock has shown. */
    long latestDateNanos;

    /** Whether the wall clock was set forward in the present life, or while the server was down. */
    boolean wasSetForward;

    private final Map<String, Set<String>> stored = new HashMap<>();
    private final Map<String, Set<Instant>> created = new HashMap<>();

    void published(String text) {
        published.merge(text, 1, Integer::sum);
    }

    /** A stream was seen with these messages, after those it was seen with before. */
    void seen(StreamSnapshot stream, long from) {
        String name = stream.config().name();
        created.computeIfAbsent(name, each -> new TreeSet<>()).add(stream.created());
        Set<String> all = stored.computeIfAbsent(name, each -> new HashSet<>());
        stream.messages().tailMap(from).forEach((sequence, message) -> all.add(sequence + "|" + message.text()));
    }

    /** Whether a stream of that name has ever had this message there. */
    boolean wasSeen(String stream, long sequence, String text) {
        return stored.getOrDefault(stream, Set.of()).contains(sequence + "|" + text);
    }

    /** How many streams of that name there have been. */
    int creations(String stream) {
        return created.getOrDefault(stream, Set.of()).size();
    }
}
