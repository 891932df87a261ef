package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.subject.MappingTable;
import dev.natsbroker.broker.subject.SubjectTransform;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the mappings onto a partitioned stream choose the partition as its publishers do. It maps example subjects instead of reading the
 * functions, so that a mapping may also reorder or rename tokens.
 */
record PartitionMappingCheck(Inspection inspection, PartitionedStream stream) {
    /** Another count or key moves at least every second key. */
    private static final int EXAMPLES = 32;

    /** So many tokens stand for a {@code >}, at most. */
    private static final int REST_MAX = 4;

    private static final RandomGenerator NOT_RANDOM = () -> 0;
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    void run(@Nullable MappingTable mappings) {
        if (mappings == null) {
            return;
        }
        SubjectTransform hash =
                SubjectTransform.parse(">", "{{partition(" + stream.first().count() + ")}}.>");
        for (SubjectTransform mapping : mappings.transforms()) {
            if (mapping.destination().startsWith(stream.name() + '.')
                    || mapping.destination().matches(Pattern.quote(stream.name()) + "-of\\d+\\..*")) {
                examplesFor(mapping)
                        .flatMap(subject -> Stream.ofNullable(errorIn(subject, apply(mapping, subject), hash)))
                        .findFirst()
                        .ifPresent(error -> report(mapping, error));
            }
        }
    }

    /** The stream's own subjects are tried too, since the source may be so wide that its examples miss them. */
    private Stream<String> examplesFor(SubjectTransform mapping) {
        return Stream.concat(stream.first().filters().stream(), Stream.of(mapping.source()))
                .flatMap(filter -> IntStream.range(0, EXAMPLES).mapToObj(number -> example(filter, number)))
                .filter(subject -> Subjects.matches(mapping.source(), subject));
    }

    private static String example(String filter, int number) {
        List<String> tokens = new ArrayList<>();
        for (String token : filter.split("\\.", -1)) {
            int invented = token.equals(">") ? 1 + number % REST_MAX : token.equals("*") ? 1 : 0;
            if (invented == 0) {
                tokens.add(token);
            }
            for (int i = 0; i < invented; i++) {
                tokens.add((char) ('a' + tokens.size() % 26) + Integer.toString(number));
            }
        }
        return String.join(".", tokens);
    }

    /** What is wrong with the place of one message; null if nothing is, or if it is not for a partition. */
    private @Nullable String errorIn(String subject, String mapped, SubjectTransform hash) {
        String[] parts = mapped.split("\\.", 3);
        if (parts.length < 3 || !NUMBER.matcher(parts[1]).matches()) {
            return null;
        }
        if (!parts[0].equals(stream.first().mappedToken())) {
            return isOfFormerCount(parts[0], parts[1])
                    ? null
                    : "No partition stores " + mapped + ": the destination must begin with "
                            + stream.first().mappedToken() + '.';
        }
        String sends = "The mapping sends " + subject + " to partition " + parts[1];
        Predicate<String> belongsThere = key -> apply(hash, key).startsWith(parts[1] + '.');
        if (stream.first().key().isEmpty()) {
            // The message key is a header, for which any token, or the subject, may stand.
            return Stream.concat(Stream.of(parts[2]), Stream.of(subject.split("\\.")))
                            .anyMatch(belongsThere)
                    ? null
                    : sends + ", which is the wrong partition for any key in that subject.";
        }
        String key = stream.first().keyIn(parts[2]);
        return key == null || belongsThere.test(key)
                ? null
                : sends + ", but the key " + key + " belongs to partition "
                        + apply(hash, key).split("\\.", -1)[0] + '.';
    }

    /** The server finds the present partition of a message with such a prefix. */
    private boolean isOfFormerCount(String token, String number) {
        return stream.first().formerCounts().stream()
                .filter(count -> stream.first().mappedTokenAt(count).equals(token))
                .flatMapToInt(count -> IntStream.range(0, count))
                .anyMatch(former -> Integer.toString(former).equals(number));
    }

    private static String apply(SubjectTransform transform, String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        return new String(transform.apply(bytes, 0, bytes.length, NOT_RANDOM), StandardCharsets.UTF_8);
    }

    private void report(SubjectTransform mapping, String error) {
        inspection.add(
                stream.ofWhole(
                        stream.about()
                                .part("mapping " + mapping.source())
                                .problem(
                                        FindingKind.PARTITION_MISMATCH,
                                        "is partitioned differently by the mapping of " + mapping.source())
                                .because(
                                        "The stream has " + stream.first().division()
                                                + ", and the mapping's destination is "
                                                + mapping.destination() + ". " + error
                                                + " Messages that use this mapping can be lost, or be stored in the wrong partition and lose their order.")
                                .remedy(
                                        "Remove the mapping: the server chooses the partition itself. Or use {{partition("
                                                + stream.first().count()
                                                + ",N)}} in the destination, where the Nth * of the source is the key. Then reload the configuration of each server.")));
    }
}
