package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stream whose metadata says that it is a partition of another. The starter writes that metadata; the server treats it as any stream.
 *
 * @param whole the name by which applications know the partitioned stream
 * @param count how many partitions that has
 * @param key the variable of the templates that chooses the partition; empty if the message key, or else the subject, does
 * @param templates the subjects of the whole, such as {@code orders.{customer}.>}
 */
record Partition(StreamConfig config, String whole, int number, int count, String key, List<String> templates) {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,4}");
    private static final Pattern VARIABLE = Pattern.compile("(?<![^.])\\{[^.]+}(?![^.])");

    /** Null for any other stream, also for a copy of a partition under another name. */
    static @Nullable Partition in(StreamConfig config) {
        Map<String, String> metadata = config.metadata();
        String whole = metadata.get("partition.of");
        String number = metadata.getOrDefault("partition.number", "");
        String count = metadata.getOrDefault("partition.count", "");
        if (whole == null
                || !NUMBER.matcher(number).matches()
                || !NUMBER.matcher(count).matches()
                || Integer.parseInt(count) == 0
                || !config.name().equals(nameOf(whole, Integer.parseInt(number)))) {
            return null;
        }
        return new Partition(
                config,
                whole,
                Integer.parseInt(number),
                Integer.parseInt(count),
                metadata.getOrDefault("partition.by", ""),
                Stream.of(metadata.getOrDefault("partition.subjects", "").split(" "))
                        .filter(Subjects::isValid)
                        .toList());
    }

    /** Whether a stream has given its subjects to partitions, and keeps the messages from before. */
    static boolean isRetired(StreamConfig config) {
        return "retired".equals(config.metadata().get("partition.state"));
    }

    /** The first token of a mapping's destination, which names the count once that has grown. */
    String mappedToken() {
        return config.metadata().getOrDefault("partition.former_counts", "0").equals("0")
                ? whole
                : whole + "-of" + count;
    }

    static String nameOf(String whole, int number) {
        return whole + '-' + number;
    }

    static String filterOf(String template) {
        return VARIABLE.matcher(template).replaceAll("*");
    }

    String name() {
        return config.name();
    }

    /** The subjects of the whole, with a wildcard for each variable. */
    List<String> filters() {
        return templates.stream().map(Partition::filterOf).toList();
    }

    /** The index of the token that is the key; -1 if the template has none. */
    int keyTokenOf(String template) {
        return List.of(template.split("\\.")).indexOf('{' + key + '}');
    }

    /** The key in a subject of the whole; null for another subject, and if the key is not in the subject. */
    @Nullable
    String keyIn(String subject) {
        for (String template : templates) {
            if (keyTokenOf(template) >= 0 && Subjects.matches(filterOf(template), subject)) {
                return subject.split("\\.", -1)[keyTokenOf(template)];
            }
        }
        return null;
    }

    /** Whether both put each message in the same place. An update that adds a subject, or renames the variable, reaches one after the other. */
    boolean agreesWith(Partition other) {
        return count == other.count
                && key.isEmpty() == other.key.isEmpty()
                && templates.stream()
                        .allMatch(own -> other.templates.stream()
                                .filter(theirs -> Subjects.collides(filterOf(own), filterOf(theirs)))
                                .allMatch(theirs -> keyTokenOf(own) == other.keyTokenOf(theirs)));
    }

    /** Such as "12 partitions by {customer} of orders.{customer}.>". */
    String division() {
        return Phrases.count(count, "partition") + " by "
                + (key.isEmpty() ? "message key" : '{' + key + "} of " + String.join(", ", templates));
    }
}
