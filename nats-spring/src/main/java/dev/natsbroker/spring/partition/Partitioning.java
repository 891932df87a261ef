package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.StarterMetadata;
import dev.natsbroker.spring.support.SubjectOverlap;
import io.nats.client.api.Republish;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.SubjectTransform;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a stream is divided. The partitions of {@code ORDERS} are the streams {@code ORDERS-0}, {@code ORDERS-1} and so on. Each captures its own prefix,
 * such as {@code ORDERS.1.}, and stores the message without it. Their metadata holds this description, so that other applications, and the server's
 * findings, can read it. Immutable.
 *
 * <p>Once the count has grown, the prefix names it, as in {@code ORDERS.1of8.}, so that nothing is stored for a publisher that divides by a former one.
 */
public final class Partitioning {
    /** Every instance of a listener has a pull request open at each partition. */
    public static final int COUNT_MAX = 1000;

    /** In place of a partition's number: the stream from before there were partitions. */
    public static final int UNDIVIDED = -1;

    static final String ANY_PREFIX = "*.*.>";

    private static final int FNV_OFFSET = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private final String stream;
    private final @Nullable String keyName;
    private final List<String> templates;
    private final List<KeyedSubject> subjects;
    private final List<String> prefixes;
    private final PartitionHistory history;

    /**
     * Describes a partitioned stream.
     *
     * @param keyName the variable of the subjects that is the key; null to divide by message key
     * @param templates the subjects, which may have variables such as {@code {customer}}
     * @throws IllegalArgumentException if these cannot work together
     */
    public Partitioning(String stream, int count, @Nullable String keyName, List<String> templates) {
        this(stream, count, keyName, templates, PartitionHistory.NONE);
    }

    private Partitioning(
            String stream, int count, @Nullable String keyName, List<String> templates, PartitionHistory history) {
        if (count < 1 || count > COUNT_MAX) {
            throw new IllegalArgumentException(
                    "Stream '" + stream + "' has " + count + " partitions, but must have 1 to " + COUNT_MAX);
        }
        this.stream = stream;
        this.keyName = keyName;
        this.history = history;
        this.templates = List.copyOf(templates);
        this.subjects = templates.stream()
                .map(template -> parse(stream, template, keyName))
                .toList();
        this.prefixes = IntStream.range(0, count)
                .mapToObj(number -> stream + "." + number + (history.lastCount() > 0 ? "of" + count : "") + ".")
                .toList();
    }

    private static KeyedSubject parse(String stream, String template, @Nullable String keyName) {
        KeyedSubject subject = KeyedSubject.parse(template, keyName);
        if (keyName != null && subject.keyToken() < 0) {
            throw new IllegalArgumentException("Stream '" + stream + "' is partitioned by '" + keyName
                    + "', which its subject '" + template + "' lacks; write {" + keyName
                    + "} for the token that is the key, or leave out partition-by to use the message key");
        }
        if (SubjectOverlap.any(subject.filter(), List.of(stream + ".*.>"))) {
            throw new IllegalArgumentException(
                    "Subject '" + template + "' of the partitioned stream '" + stream + "' overlaps '" + stream
                            + ".*.>', where its partitions receive their messages; begin it with another literal token, or rename the stream");
        }
        return subject;
    }

    /**
     * Reads the description from a declaration, or from the configuration of a partition.
     *
     * @return null for any other stream
     * @throws IllegalArgumentException if the metadata is not valid
     */
    public static @Nullable Partitioning in(StreamConfiguration configuration) {
        Map<String, String> metadata = metadataOf(configuration);
        String count = StarterMetadata.PARTITION_COUNT.in(metadata);
        if (count == null) {
            return null;
        }
        String name = String.valueOf(configuration.getName());
        if (!count.matches("-?\\d{1,9}")) {
            throw new IllegalArgumentException("Stream '" + name + "' has the metadata "
                    + StarterMetadata.PARTITION_COUNT.key() + " = '" + count + "', which must be a number");
        }
        String templates = StarterMetadata.PARTITION_SUBJECTS.in(metadata);
        List<String> own = configuration.getSubjects().isEmpty() ? List.of(name) : configuration.getSubjects();
        return new Partitioning(
                StarterMetadata.PARTITION_OF.in(metadata, name),
                Integer.parseInt(count),
                StarterMetadata.PARTITION_BY.in(metadata),
                templates == null ? own : List.of(templates.split(" ")),
                PartitionHistory.in(metadata));
    }

    /** The same for a declaration only: null for the configuration of a partition. */
    public static @Nullable Partitioning declaredBy(StreamConfiguration configuration) {
        return StarterMetadata.PARTITION_NUMBER.isIn(metadataOf(configuration)) ? null : in(configuration);
    }

    static Map<String, String> metadataOf(StreamConfiguration configuration) {
        return Objects.requireNonNullElse(configuration.getMetadata(), Map.of());
    }

    /** Makes {@code whole} the declaration of this stream. Its subjects are then ordinary ones, without variables. */
    public StreamConfiguration declare(StreamConfiguration whole) {
        return StreamConfiguration.builder(whole)
                .subjects(filters())
                .metadata(describeIn(whole))
                .build();
    }

    /** The configuration of one partition of a declared stream. */
    public StreamConfiguration configure(StreamConfiguration declared, int number) {
        Map<String, String> metadata = describeIn(declared);
        metadata.put(StarterMetadata.PARTITION_NUMBER.key(), Integer.toString(number));
        return StreamConfiguration.builder(declared)
                .name(streamOf(number))
                .subjects(subjectsOf(number))
                .subjectTransform(transformOf(number))
                .republish(declared.getRepublish() == null ? republish() : declared.getRepublish())
                .metadata(metadata)
                .build();
    }

    /** Whether a stream has the subjects and the transform of the partition {@code number}, but no description. */
    public boolean isUndescribed(StreamConfiguration existing, int number) {
        return in(existing) == null
                && existing.getSubjects().equals(subjectsOf(number))
                && transformOf(number).equals(existing.getSubjectTransform());
    }

    private List<String> subjectsOf(int number) {
        return Stream.of(prefixOf(number) + ">", mappedToken() + "." + number + ".>")
                .distinct()
                .toList();
    }

    /** A mapping needs a whole token for the number, so its first one names the count. */
    private String mappedToken() {
        return history.lastCount() > 0 ? stream + "-of" + count() : stream;
    }

    private SubjectTransform transformOf(int number) {
        return new SubjectTransform(history.lastCount() > 0 ? ANY_PREFIX : prefixOf(number) + ">", ">");
    }

    private Map<String, String> describeIn(StreamConfiguration configuration) {
        Map<String, String> metadata = new TreeMap<>(metadataOf(configuration));
        history.addTo(metadata);
        metadata.put(StarterMetadata.PARTITION_OF.key(), stream);
        metadata.put(StarterMetadata.PARTITION_COUNT.key(), Integer.toString(count()));
        metadata.put(StarterMetadata.PARTITION_SUBJECTS.key(), String.join(" ", templates));
        if (keyName != null) {
            metadata.put(StarterMetadata.PARTITION_BY.key(), keyName);
        }
        return metadata;
    }

    /** Gives subscribers the messages that the prefix takes from them. A stream has one such rule, so null if none covers all subjects. */
    public @Nullable Republish republish() {
        KeyedSubject first = subjects.get(0);
        if (subjects.size() == 1) {
            return new Republish(first.filter(), first.asDestination(), false);
        }
        String token = first.tokens().get(0);
        boolean isShared = subjects.stream()
                .map(KeyedSubject::tokens)
                .allMatch(each -> each.size() > 1 && each.get(0).equals(token));
        return isShared && !token.equals(stream) && !token.equals("*")
                ? new Republish(token + ".>", token + ".>", false)
                : null;
    }

    /** The name by which applications know the whole. */
    public String stream() {
        return stream;
    }

    public int count() {
        return prefixes.size();
    }

    public PartitionHistory history() {
        return history;
    }

    /** The same subjects and key at another time. */
    public Partitioning with(int count, PartitionHistory before) {
        return new Partitioning(stream, count, keyName, templates, before);
    }

    /** The variable of the subjects that is the key; null if the message key is. */
    public @Nullable String keyName() {
        return keyName;
    }

    /** The subjects as they were declared, with their variables. */
    public List<String> templates() {
        return templates;
    }

    /** The subjects with a wildcard for each variable. */
    public List<String> filters() {
        return subjects.stream().map(KeyedSubject::filter).toList();
    }

    /** The name of a partition's stream. */
    public String streamOf(int number) {
        return number == UNDIVIDED ? stream : streamOf(stream, number);
    }

    public static String streamOf(String stream, int number) {
        return stream + "-" + number;
    }

    /** The names of all partitions, by their numbers. */
    public List<String> streams() {
        return IntStream.range(0, count()).mapToObj(this::streamOf).toList();
    }

    /** What a subject begins with on its way to a partition. */
    public String prefixOf(int number) {
        return number == UNDIVIDED ? stream + ".retired." : prefixes.get(number);
    }

    /** Whether a subject of the stream overlaps one of these. */
    public boolean overlaps(List<String> others) {
        return filters().stream().anyMatch(filter -> SubjectOverlap.any(filter, others));
    }

    public boolean captures(String subject) {
        return matching(subject) != null;
    }

    private @Nullable KeyedSubject matching(String subject) {
        for (int i = 0; i < subjects.size(); i++) {
            if (subjects.get(i).matches(subject)) {
                return subjects.get(i);
            }
        }
        return null;
    }

    /** What chooses the partition; null for a subject of another stream. A message without a key is divided by its subject, as it is ordered. */
    public @Nullable String keyOf(String subject, @Nullable Headers headers) {
        KeyedSubject matching = matching(subject);
        if (matching == null) {
            return null;
        }
        return keyName == null ? Objects.requireNonNullElse(MessageKeys.in(headers), subject) : matching.keyIn(subject);
    }

    /** The number of the partition of a key, as the server's function {@code partition()} computes it: by FNV-1a of 32 bits. */
    public int partitionOf(String key) {
        int hash = FNV_OFFSET;
        for (byte each : key.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ Byte.toUnsignedInt(each)) * FNV_PRIME;
        }
        return Integer.remainderUnsigned(hash, count());
    }

    /** The indexes, from 0, at which the subjects that overlap {@code filter} have their key; empty if the message key divides the stream. */
    public Set<Integer> keyTokensOf(String filter) {
        return subjects.stream()
                .filter(subject -> subject.keyToken() >= 0 && SubjectOverlap.any(filter, List.of(subject.filter())))
                .map(KeyedSubject::keyToken)
                .collect(Collectors.toSet());
    }

    /** The entries of a server's {@code mappings} through which any client can publish; none if the key is not in the subject. */
    public List<String> mappings() {
        return subjects.stream()
                .filter(subject -> subject.keyToken() >= 0)
                .map(subject -> "\"%s\": \"%s.{{partition(%s,%s)}}.%s\""
                        .formatted(
                                subject.filter(),
                                mappedToken(),
                                count(),
                                subject.keyWildcard(),
                                subject.asDestination()))
                .toList();
    }

    /** Whether each message that both know belongs to the same partition in both. */
    public boolean agreesWith(Partitioning other) {
        return count() == other.count() && hasKeyOf(other);
    }

    /** Whether this has grown out of {@code former}, which is null for the stream without partitions. */
    public boolean succeeds(@Nullable Partitioning former) {
        return former == null
                ? history.beganUndivided()
                : count() > former.count() && history.counts().contains(former.count()) && hasKeyOf(former);
    }

    /** Whether an application with that declaration can use this stream. */
    public boolean serves(Partitioning declared) {
        return declared.agreesWith(this) || succeeds(declared);
    }

    public boolean canGrowTo(Partitioning wanted) {
        return wanted.count() > count() && wanted.count() % count() == 0 && hasKeyOf(wanted);
    }

    private boolean hasKeyOf(Partitioning other) {
        return stream.equals(other.stream)
                && (keyName == null) == (other.keyName == null)
                && subjects.stream()
                        .allMatch(
                                subject -> Set.of(subject.keyToken()).containsAll(other.keyTokensOf(subject.filter())));
    }

    /** Says why an application with this declaration cannot use the {@code existing} stream, with which it does not agree. */
    public String describeConflictWith(Partitioning existing) {
        return "Stream '" + stream + "' is declared with " + this + ", but has " + existing
                + (existing.canGrowTo(this)
                        ? "; declare it as it is, or start once with nats.jetstream.provision=update to add the partitions"
                        : ". That cannot change, because keys would lose their order; keep the key, and declare "
                                + existing.count() + " partitions or a multiple of that");
    }

    @Override
    public String toString() {
        return count() + " partitions by "
                + (keyName == null ? "message key" : "{" + keyName + "} of " + String.join(", ", templates));
    }
}
