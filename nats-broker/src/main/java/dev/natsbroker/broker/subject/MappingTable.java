package dev.natsbroker.broker.subject;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The subject mappings of an account: each source goes to one of its destinations, chosen at random by weight. A mapping is applied once to a
 * message that enters the account, never to its own result. A literal source is preferred to wildcard sources; among wildcard sources the
 * first match wins. Shared by all event loops.
 *
 * @see <a href="https://docs.nats.io/nats-concepts/subject_mapping">Subject Mapping and Partitioning</a>
 */
public final class MappingTable {
    /** The sentinel result, compared by identity, for a subject that is not changed. */
    public static final byte[] UNCHANGED = {};

    private final KeyTable<Mapping> literals = new KeyTable<>();
    private final Mapping[] wildcards;
    private final RandomGenerator draws;
    private final List<String> sources;
    private final List<SubjectTransform> transforms;

    private MappingTable(List<Mapping> mappings, RandomGenerator draws) {
        List<Mapping> others = new ArrayList<>();
        for (Mapping mapping : mappings) {
            if (Subjects.isLiteral(mapping.key, 0, mapping.key.length)) {
                literals.add(mapping, Subjects.hash(mapping.key, 0, mapping.key.length));
            } else {
                others.add(mapping);
            }
        }
        this.wildcards = others.toArray(Mapping[]::new);
        this.sources = mappings.stream()
                .map(mapping -> new String(mapping.key, StandardCharsets.UTF_8))
                .toList();
        this.transforms = mappings.stream()
                .flatMap(mapping -> Arrays.stream(mapping.choices))
                .filter(choice -> choice.weight() > 0)
                .map(Choice::transform)
                .toList();
        this.draws = draws;
    }

    /** The subjects that are mapped, with their wildcards. */
    public List<String> sources() {
        return sources;
    }

    /** Each way in which a subject can be mapped in this server's cluster. */
    public List<SubjectTransform> transforms() {
        return transforms;
    }

    /**
     * Maps the subject of a message.
     *
     * @return the new subject in a new array; {@link #UNCHANGED} if no mapping applies or the random choice keeps the subject; null if the
     *     random choice drops the message
     */
    public byte @Nullable [] map(byte[] b, int off, int len) {
        Mapping mapping = literals.isEmpty() ? null : literals.get(b, off, len, Subjects.hash(b, off, len));
        for (int i = 0; mapping == null && i < wildcards.length; i++) {
            if (SubjectTransform.standsFor(wildcards[i].key, b, off, len)) {
                mapping = wildcards[i];
            }
        }
        return mapping == null ? UNCHANGED : mapping.map(b, off, len, draws);
    }

    /**
     * A builder for an empty table.
     *
     * @param random seeds the table's random choices; used only while building
     */
    public static Builder builder(RandomGenerator random) {
        return new Builder(random);
    }

    /** Collects mappings; not thread-safe. */
    public static final class Builder {
        private final RandomGenerator random;
        private final Map<String, Source> sources = new LinkedHashMap<>();
        private @Nullable String cluster;

        private Builder(RandomGenerator random) {
            this.random = random;
        }

        /** The name of this server's cluster, whose destinations apply; null for none. */
        public Builder cluster(@Nullable String name) {
            this.cluster = name;
            return this;
        }

        /** Maps all messages of a source to one destination. */
        public Builder add(String source, String destination) {
            return add(source, destination, 100, null);
        }

        /**
         * Adds one of the destinations of a source. Where the weights of a source add up to less than 100, the remainder keeps its subject, or
         * is dropped if the source itself is among the destinations.
         *
         * @param destination subject or transform
         * @param weightPercent share of the messages, 0 to 100
         * @param scope name of the cluster in which it applies; null for any that has none of its own
         * @throws InvalidMappingException when the source or the destination is invalid
         */
        public Builder add(String source, String destination, int weightPercent, @Nullable String scope) {
            try {
                String problem = AccountFunctions.problemOf(source + '.' + destination);
                if (problem != null) {
                    throw new InvalidMappingException(problem);
                }
                sources.computeIfAbsent(source, Source::new).add(destination, weightPercent, scope);
            } catch (InvalidMappingException e) {
                throw e.adding(source);
            }
            return this;
        }

        public MappingTable build() {
            List<Mapping> mappings = sources.values().stream()
                    .map(source -> source.build(cluster))
                    .toList();
            return new MappingTable(mappings, new SharedRandom(random.nextLong()));
        }
    }

    /** The builder state of one source: its destinations by cluster name, "" for any cluster. */
    private static final class Source {
        private final String subject;
        private final Set<String> destinations = new HashSet<>();
        private final Map<String, List<Choice>> scopes = new HashMap<>();

        Source(String subject) {
            if (!Subjects.isValid(subject)) {
                throw InvalidMappingException.invalidSubject();
            }
            this.subject = subject;
        }

        void add(String destination, int weight, @Nullable String scope) {
            if (!destinations.add(destination)) {
                throw new InvalidMappingException("duplicate entry for " + Subjects.quote(destination));
            }
            List<Choice> choices = scopes.computeIfAbsent(scope == null ? "" : scope, name -> new ArrayList<>());
            if (weight < 0 || weight > 100) {
                throw new InvalidMappingException("individual weights need to be <= 100");
            }
            if (choices.stream().mapToInt(Choice::weight).sum() + weight > 100) {
                throw new InvalidMappingException("total weight needs to be <= 100");
            }
            choices.add(new Choice(SubjectTransform.parse(subject, destination), weight));
        }

        Mapping build(@Nullable String cluster) {
            List<Choice> choices = cluster == null ? null : scopes.get(cluster);
            if (choices == null) {
                choices = scopes.getOrDefault("", List.of());
            }
            return new Mapping(subject, choices, destinations.contains(subject));
        }
    }

    private record Choice(SubjectTransform transform, int weight) {}

    /** The mapping of one source, keyed by that source, with the destinations for this server's cluster. */
    private static final class Mapping extends Keyed {
        private final Choice[] choices;
        private final boolean losesRemainder;

        Mapping(String source, List<Choice> choices, boolean losesRemainder) {
            super(Subjects.bytes(source));
            this.choices = choices.stream()
                    .sorted(Comparator.comparingInt(Choice::weight))
                    .toArray(Choice[]::new);
            this.losesRemainder = losesRemainder;
        }

        byte @Nullable [] map(byte[] b, int off, int len, RandomGenerator random) {
            SubjectTransform transform = choose(random);
            if (transform == null) {
                return losesRemainder ? null : UNCHANGED;
            }
            return transform.apply(b, off, len, random);
        }

        private @Nullable SubjectTransform choose(RandomGenerator random) {
            if (choices.length == 1 && choices[0].weight() == 100) {
                return choices[0].transform();
            }
            int drawn = random.nextInt(100);
            for (Choice choice : choices) {
                drawn -= choice.weight();
                if (drawn < 0) {
                    return choice.transform();
                }
            }
            return null;
        }
    }

    /**
     * A fast random generator (SplitMix64) that all event loops share without synchronization. Two concurrent calls may return the same number,
     * which does not skew the weights of a mapping.
     */
    private static final class SharedRandom implements RandomGenerator {
        private long state;

        SharedRandom(long seed) {
            this.state = seed;
        }

        @Override
        public long nextLong() {
            long next = state + 0x9E3779B97F4A7C15L;
            state = next;
            next = (next ^ (next >>> 30)) * 0xBF58476D1CE4E5B9L;
            next = (next ^ (next >>> 27)) * 0x94D049BB133111EBL;
            return next ^ (next >>> 31);
        }
    }
}
