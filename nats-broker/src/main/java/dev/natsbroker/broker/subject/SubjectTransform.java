package dev.natsbroker.broker.subject;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Rewrites a subject: the tokens matched by the wildcards of a source filter are inserted into a destination such as
 * <code>orders.{{partition(3,1)}}.{{wildcard(1)}}</code>. Lengths and positions count bytes. Immutable.
 *
 * @see <a href="https://docs.nats.io/nats-concepts/subject_mapping">Subject Mapping and Partitioning</a>
 */
public final class SubjectTransform {
    private final String sourceText;
    private final String destinationText;
    private final byte[] source;
    private final int sourceTokens;
    private final DestinationToken[] destination;
    private final boolean endsWithRest;
    private final int removedBytes;

    private SubjectTransform(String sourceText, String destinationText, List<DestinationToken> tokens) {
        this.sourceText = sourceText;
        this.destinationText = destinationText;
        this.source = Subjects.bytes(sourceText);
        this.sourceTokens = Subjects.tokenCount(source, 0, source.length);
        this.endsWithRest = tokens.get(tokens.size() - 1).isRest();
        this.destination =
                tokens.subList(0, tokens.size() - (endsWithRest ? 1 : 0)).toArray(DestinationToken[]::new);
        this.removedBytes = removedBytes(sourceText, destinationText);
    }

    private static int removedBytes(String source, String destination) {
        String[] tokens = source.split("\\.", -1);
        int[] wildcards = wildcardsOf(tokens);
        if (destination.equals(">") && wildcards.length == 0) {
            return Subjects.bytes(source).length - 1;
        }
        return destination.equals(asDestination(source)) && !source.matches(".*[{$].*") ? 0 : -1;
    }

    private static String asDestination(String source) {
        String[] tokens = source.split("\\.", -1);
        int[] wildcards = wildcardsOf(tokens);
        for (int i = 0; i < wildcards.length; i++) {
            tokens[wildcards[i]] = "{{wildcard(" + (i + 1) + ")}}";
        }
        return String.join(".", tokens);
    }

    /** Whether its destination repeats its source. */
    public boolean changesNothing() {
        return destinationText.equals(asDestination(sourceText));
    }

    /** If it does no more than remove a literal prefix, the length of that, which may be 0; otherwise -1. Such a transform needs no copy. */
    public int removedBytes() {
        return removedBytes;
    }

    /**
     * A transform for subject mappings.
     *
     * @throws InvalidMappingException with nats-server's message if the source or destination is invalid
     */
    public static SubjectTransform parse(String source, String destination) {
        checkDestination(destination);
        return compile(source, destination, false);
    }

    /**
     * A transform for imports, which must be reversible: only references to wildcards, and to all of them.
     *
     * @throws InvalidMappingException with nats-server's message if the source or destination is invalid
     */
    public static SubjectTransform parseStrict(String source, String destination) {
        return compile(source, destination, true);
    }

    /** The source, as it was written. */
    public String source() {
        return sourceText;
    }

    /** The destination, as it was written. */
    public String destination() {
        return destinationText;
    }

    /** Whether the source matches this published subject. Unlike in a subscription, a token {@code >} in the subject is matched by {@code >} only. */
    public boolean matches(byte[] b, int off, int len) {
        return standsFor(source, b, off, len);
    }

    static boolean standsFor(byte[] source, byte[] b, int off, int len) {
        return Subjects.covers(source, 0, source.length, b, off, len) && Subjects.hasNoEmptyToken(b, off, off + len);
    }

    /**
     * Returns, in a new array, the destination for a subject that the source {@linkplain #matches matches}.
     *
     * @param random for {@code random(n)}
     */
    public byte[] apply(byte[] b, int off, int len, RandomGenerator random) {
        SubjectBuffer out = new SubjectBuffer(destinationText.length() + len);
        out.splitSource(b, off, len);
        for (int i = 0; i < destination.length; i++) {
            if (i > 0) {
                out.append(Subjects.DOT);
            }
            destination[i].write(b, off, len, random, out);
        }
        if (endsWithRest) {
            if (destination.length > 0) {
                out.append(Subjects.DOT);
            }
            int rest = out.sourceTokenStart(sourceTokens - 1);
            out.append(b, rest, off + len - rest);
        }
        return out.toByteArray();
    }

    /** A filter that matches every subject that {@link #apply} can return. */
    public String destinationFilter() {
        List<String> filter = new ArrayList<>();
        for (DestinationToken token : destination) {
            filter.add(token.filter());
            if (token.filter().equals(">")) {
                return String.join(".", filter);
            }
        }
        if (endsWithRest) {
            filter.add(">");
        }
        return String.join(".", filter);
    }

    private static SubjectTransform compile(String source, String destination, boolean strict) {
        String[] from = source.split("\\.", -1);
        String[] to = destination.split("\\.", -1);
        if (!isWellFormed(from)
                || !isWellFormed(to)
                || wildcardsOf(to).length > 0
                || endsWithRest(from) != endsWithRest(to)) {
            throw InvalidMappingException.invalidSubject();
        }
        int[] wildcards = wildcardsOf(from);
        List<DestinationToken> tokens = new ArrayList<>();
        int references = 0;
        for (String text : to) {
            DestinationToken token = DestinationParser.parse(text);
            if (strict && token.function() != null && token.function() != TransformFunction.WILDCARD) {
                throw InvalidMappingException.token(
                        "the only mapping function allowed for import transforms is {{Wildcard()}}", text);
            }
            boolean literalSource = wildcards.length == 0 && !endsWithRest(from);
            tokens.add(literalSource ? withoutWildcards(token, text) : resolve(token, text, wildcards));
            references += token.wildcards().length;
        }
        if (strict && references < wildcards.length) {
            throw InvalidMappingException.token("not using all of the token wildcard(s)", destination);
        }
        return new SubjectTransform(source, destination, tokens);
    }

    private static DestinationToken withoutWildcards(DestinationToken token, String text) {
        TransformFunction function = token.function();
        if (function == null || function == TransformFunction.RANDOM) {
            return token;
        }
        if (function == TransformFunction.PARTITION) {
            return token.reading(new int[0]);
        }
        throw InvalidMappingException.token("wildcard index out of range", text);
    }

    /** Wildcard numbers below 1 mean the first token of the source, as they do in nats-server. */
    private static DestinationToken resolve(DestinationToken token, String text, int[] wildcards) {
        int[] sourceTokens = new int[token.wildcards().length];
        for (int i = 0; i < sourceTokens.length; i++) {
            int number = token.wildcards()[i];
            if (number > wildcards.length) {
                throw InvalidMappingException.token("wildcard index out of range", text + ": [" + number + "]");
            }
            sourceTokens[i] = number < 1 ? 0 : wildcards[number - 1];
        }
        return token.reading(sourceTokens);
    }

    /** Checks the rules that a mapping's destination must satisfy beyond those of a transform. */
    private static void checkDestination(String destination) {
        boolean afterRest = false;
        for (String token : destination.split("\\.", -1)) {
            if (token.isEmpty()) {
                throw InvalidMappingException.destination("invalid transform");
            }
            if (afterRest) {
                throw InvalidMappingException.token("invalid transform", token);
            }
            if (DestinationParser.looksLikeCall(token)) {
                DestinationParser.checkKnown(token);
            } else if (hasBlank(token)) {
                throw InvalidMappingException.destination("invalid transform");
            }
            afterRest = token.equals(">");
        }
    }

    private static boolean hasBlank(String token) {
        return token.chars().anyMatch(c -> c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f');
    }

    private static boolean isWellFormed(String[] tokens) {
        for (int i = 0; i < tokens.length; i++) {
            if (tokens[i].isEmpty() || (i < tokens.length - 1 && tokens[i].equals(">"))) {
                return false;
            }
        }
        return true;
    }

    private static boolean endsWithRest(String[] tokens) {
        return tokens[tokens.length - 1].equals(">");
    }

    private static int[] wildcardsOf(String[] tokens) {
        return IntStream.range(0, tokens.length)
                .filter(i -> tokens[i].equals("*"))
                .toArray();
    }

    @Override
    public String toString() {
        return sourceText + " -> " + destinationText;
    }
}
