package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.support.SubjectMatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Knows which subjects lead to a stream with a {@link ProducerSession}, and which lead to streams that offer none. It learns both from
 * acknowledgements, so it needs no permission for the JetStream API. Owned by a {@link PublishQueue}.
 */
final class Sessions {
    /** A stream forgets a producer only after a much longer time. */
    private static final long IDLE_MAX = Duration.ofMinutes(10).toNanos();
    /** After this time a stream is asked for a session again: its servers may have been upgraded. */
    private static final long DECLINED_FOR = Duration.ofMinutes(1).toNanos();
    /** Asking costs a round trip, which subjects with ever new first tokens must not pay each time. */
    private static final int DECLINED_MAX = 64;

    private record Entry(String filter, String start, ProducerSession session) {
        /** Most filters are literal, or have one wildcard at their end. */
        boolean matches(String subject) {
            int at = start.length();
            if (at == filter.length()) {
                return filter.equals(subject);
            }
            return subject.startsWith(start) && SubjectMatcher.matchesFrom(at, filter, subject);
        }
    }

    /** A subject that was acknowledged without a session, and when to ask for one again. */
    private record Declined(String subject, long until) {}

    private final Map<Long, ProducerSession> byName = new LinkedHashMap<>();
    /** By the part of the filter before its first wildcard. */
    private final Map<String, List<Entry>> entries = new HashMap<>();
    /** By the first token of the subject. */
    private final Map<String, Declined> declined = new HashMap<>();

    private @Nullable Entry lastEntry;
    private long allDeclinedAt;

    @Nullable
    ProducerSession named(long name) {
        return byName.get(name);
    }

    Collection<ProducerSession> all() {
        return byName.values();
    }

    @Nullable
    ProducerSession forSubject(String subject, long now) {
        Entry entry = lastEntry;
        if (entry == null || !entry.matches(subject)) {
            entry = search(subject);
            if (entry == null) {
                return null;
            }
            lastEntry = entry;
        }
        if (entry.session.isIdleFor(IDLE_MAX, now)) {
            remove(entry.session);
            return null;
        }
        return entry.session;
    }

    private @Nullable Entry search(String subject) {
        for (int end = 0; !entries.isEmpty(); end = afterToken(subject, end)) {
            for (Entry entry : entries.getOrDefault(subject.substring(0, end), List.of())) {
                if (entry.matches(subject)) {
                    return entry;
                }
            }
            if (end == subject.length()) {
                break;
            }
        }
        return null;
    }

    /**
     * Returns the session to use. A stream with pending messages keeps their session, with its current subjects. Any other takes the new one,
     * because it may have been created again under its name, and would then ignore the numbers of the old one.
     */
    ProducerSession add(ProducerSession opened, long now) {
        List.copyOf(all()).stream()
                .filter(each ->
                        each.isIdleFor(IDLE_MAX, now) || (each.queue().isEmpty() && each.isWithSameStreamAs(opened)))
                .forEach(this::remove);
        ProducerSession session =
                all().stream().filter(opened::isWithSameStreamAs).findAny().orElse(opened);
        remove(session);
        session.subjects(opened.subjects());
        byName.put(session.name(), session);
        for (String filter : session.subjects()) {
            entries.computeIfAbsent(literalStart(filter), start -> new ArrayList<>())
                    .add(new Entry(filter, literalStart(filter), session));
        }
        return session;
    }

    @SuppressWarnings("ReferenceEquality")
    void remove(ProducerSession session) {
        byName.remove(session.name());
        lastEntry = null;
        for (String filter : session.subjects()) {
            entries.computeIfPresent(literalStart(filter), (start, list) -> {
                list.removeIf(entry -> entry.session == session);
                return list.isEmpty() ? null : list;
            });
        }
    }

    /** Whether the next message to a subject without a session should ask for one. */
    boolean isWorthAsking(String subject, long now) {
        Declined like = declined.get(firstToken(subject));
        if (like != null) {
            return now - like.until >= 0;
        }
        return declined.size() < DECLINED_MAX || now - allDeclinedAt >= DECLINED_FOR;
    }

    /** Notes that a stream has acknowledged the subject, and that no session leads there. */
    void declined(String subject, long now) {
        remember(subject, now + DECLINED_FOR);
        allDeclinedAt = now;
    }

    /** Notes that the subject has had a stream, which a lookup may be unable to find. */
    void hasHadStream(String subject, long now) {
        remember(subject, now);
    }

    private void remember(String subject, long until) {
        String token = firstToken(subject);
        if (declined.size() < DECLINED_MAX || declined.containsKey(token)) {
            declined.put(token, new Declined(subject, until));
        }
    }

    /** A subject with the same first token that a stream has acknowledged without a session; null if there is none. */
    @Nullable
    String acknowledgedLike(String subject) {
        Declined like = declined.get(firstToken(subject));
        return like == null ? null : like.subject;
    }

    /** Whether a stream may have acknowledged such a subject. One that lookups cannot find is known in no other way. */
    boolean mayHaveBeenAcknowledged(String subject) {
        return declined.size() == DECLINED_MAX || acknowledgedLike(subject) != null;
    }

    private static String literalStart(String filter) {
        int end = 0;
        while (end < filter.length() && !isWildcard(filter, end, '*') && !isWildcard(filter, end, '>')) {
            end = afterToken(filter, end);
        }
        return filter.substring(0, end);
    }

    private static boolean isWildcard(String filter, int at, char wildcard) {
        return filter.charAt(at) == wildcard && (at + 1 == filter.length() || filter.charAt(at + 1) == '.');
    }

    static String firstToken(String subject) {
        return subject.substring(0, afterToken(subject, 0));
    }

    /** The position after the token at {@code from} and its dot. */
    private static int afterToken(String subject, int from) {
        int dot = subject.indexOf('.', from);
        return dot < 0 ? subject.length() : dot + 1;
    }
}
