package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.subject.Subjects;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of findings that operators have silenced in the metadata of streams and consumers. What a stream silences is silenced for its
 * consumers too. Used by one thread.
 */
final class Silences {

    private static final Set<String> TOPICS_OF_CONSUMERS = Set.of("consumers", "dead-letters");
    /** Refusals are found where they happen, also at a stream or consumer. */
    private static final Set<FindingKind> OF_REFUSALS = EnumSet.of(
            FindingKind.PERMISSION_DENIED,
            FindingKind.PAYLOAD_TOO_LARGE,
            FindingKind.MESSAGES_REFUSED,
            FindingKind.REQUESTS_REFUSED);

    private static final int NAMED_MAX = 3;

    private record Key(String account, String stream, String consumer, String kind) {}

    private final Map<Key, String> reasons = new HashMap<>();

    /** Notes what a stream or consumer silences; returns a finding for each key that can silence nothing. */
    List<Finding> read(Affected owner, Map<String, String> metadata) {
        Map<String, String> silences = Extensions.silencesIn(metadata);
        if (silences.isEmpty()) {
            return List.of();
        }
        List<String> allowed = Stream.of(FindingKind.values())
                .filter(kind -> isAbout(owner, kind))
                .map(FindingKind::label)
                .toList();
        silences.forEach((kind, reason) -> {
            if (allowed.contains(kind)) {
                reasons.put(new Key(owner.account(), owner.stream(), owner.consumer(), kind), reason);
            }
        });
        return silences.keySet().stream()
                .filter(kind -> !allowed.contains(kind))
                .limit(NAMED_MAX)
                .map(kind -> unknown(owner, kind, allowed))
                .toList();
    }

    private static boolean isAbout(Affected owner, FindingKind kind) {
        boolean isOfBoth = TOPICS_OF_CONSUMERS.contains(kind.topic()) || OF_REFUSALS.contains(kind);
        return switch (kind) {
            case SILENCE_UNKNOWN -> false;
            case WORK_STALLED -> true;
            case STREAM_LIMIT, JOBS_UNCLAIMED, MQTT_QUEUE_FULL ->
                owner.consumer().isEmpty();
            default -> isOfBoth || (owner.consumer().isEmpty() && kind.topic().equals("streams"));
        };
    }

    private static Finding unknown(Affected owner, String kind, List<String> allowed) {
        return owner.part(kind)
                .warning(FindingKind.SILENCE_UNKNOWN, "silences an unknown or inapplicable kind of finding")
                .because("Its metadata has the key " + Subjects.quote(Extensions.SILENCE + kind)
                        + ", which has no effect.")
                .remedy(
                        "Remove the key with `nats-server doctor --unsilence`. The kinds that can be silenced here are: "
                                + String.join(", ", allowed) + '.');
    }

    static boolean canSilence(Finding finding) {
        return !finding.about().stream().isEmpty() && isAbout(finding.about(), finding.kind());
    }

    /** Whether a finding is silenced by its stream, which can be that of a consumer. */
    boolean isByStream(Finding finding) {
        return reasons.containsKey(new Key(
                finding.about().account(),
                finding.about().stream(),
                "",
                finding.kind().label()));
    }

    /** Why a finding is silenced; null if it is not. */
    @Nullable
    String reasonFor(Finding finding) {
        Affected about = finding.about();
        String kind = finding.kind().label();
        String own = reasons.get(new Key(about.account(), about.stream(), about.consumer(), kind));
        return own != null ? own : reasons.get(new Key(about.account(), about.stream(), "", kind));
    }

    /** The end of a remedy, for a finding that may be intended. */
    static String hint(String condition, FindingKind kind) {
        return " If " + condition + ", silence this finding in the console or with `nats-server doctor --silence "
                + kind.label() + "`.";
    }
}
