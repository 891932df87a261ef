package dev.natsbroker.broker.subject;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Two patterns that name the same subjects in two accounts, wildcard for wildcard: {@code orders.*.>} there and {@code shop.orders.*.>} here.
 * Wildcards are paired in order, or as specified by {@code $1}, {@code $2} on one side. The second may also write
 * <code>{{wildcard(1)}}</code>. Immutable.
 */
public final class SubjectPairing {
    private static final byte[] STAR = {'*'};
    private static final byte[] REST = {'>'};

    private final Side from;
    private final Side to;
    private final boolean keepsSubjects;

    private SubjectPairing(Side from, Side to) {
        this.from = from;
        this.to = to;
        this.keepsSubjects = to.wildcards > 0
                && Arrays.equals(from.pattern, to.pattern)
                && Arrays.equals(from.numbers, to.numbers)
                && !from.repeatsWildcard();
    }

    /**
     * Pairs two patterns. If the first is a literal subject, all subjects of the second stand for it, and it maps to that pattern as written.
     *
     * @throws InvalidMappingException if otherwise one has a wildcard that the other one lacks
     */
    public static SubjectPairing of(String from, String to) {
        Side first = Side.of(from);
        // Beside a literal subject, or on both sides, nats-server takes the function as text.
        Side second = Side.of(first.wildcards == 0 || to.equals(from) ? to : withoutFunctions(to));
        boolean sameWildcards = Arrays.equals(first.sortedNumbers(), second.sortedNumbers());
        boolean isManyToOne =
                first.wildcards == 0 && Arrays.equals(second.pattern, to.getBytes(StandardCharsets.UTF_8));
        if (!isManyToOne && (!sameWildcards || first.hasRest != second.hasRest)) {
            throw new InvalidMappingException("invalid mapping destination: not using all of the token wildcard(s) in "
                    + (first.numbers.length < second.numbers.length ? from : to));
        }
        return new SubjectPairing(first, second);
    }

    private static String withoutFunctions(String pattern) {
        if (!pattern.contains("{{")) {
            return pattern;
        }
        String[] tokens = pattern.split("\\.", -1);
        for (int i = 0; i < tokens.length; i++) {
            if (DestinationParser.looksLikeCall(tokens[i])
                    && TransformFunction.WILDCARD.pattern().matcher(tokens[i]).find()) {
                tokens[i] = "$" + DestinationParser.parse(tokens[i]).wildcards()[0];
            }
        }
        return String.join(".", tokens);
    }

    /** The pairing in the other direction. */
    public SubjectPairing reversed() {
        return new SubjectPairing(to, from);
    }

    /** The first pattern, with ordinary wildcards. */
    public byte[] fromPattern() {
        return from.pattern.clone();
    }

    /** The second pattern, with ordinary wildcards. */
    public byte[] toPattern() {
        return to.pattern.clone();
    }

    /** Maps a subject that matches the first pattern to the second pattern. */
    public byte[] map(byte[] subject, int offset, int length) {
        byte[] target = new byte[spaceFor(length)];
        return Arrays.copyOf(target, map(subject, offset, length, target));
    }

    /** The maximum mapped length of a subject of {@code length} bytes. */
    public int spaceFor(int length) {
        return to.pattern.length + length * to.wildcards; // a wildcard may be named more than once
    }

    /** Maps without allocating: writes the subject into {@code target}, sized by {@link #spaceFor}, and returns its length. */
    public int map(byte[] subject, int offset, int length, byte[] target) {
        if (keepsSubjects) {
            System.arraycopy(subject, offset, target, 0, length);
            return length;
        }
        int end = offset + length;
        int at = 0;
        for (int i = 0; i < to.shown.length; i++) {
            if (i > 0) {
                target[at++] = '.';
            }
            int number = to.numbers[i];
            if (number == Side.LITERAL || from.wildcards == 0) {
                System.arraycopy(to.shown[i], 0, target, at, to.shown[i].length);
                at += to.shown[i].length;
            } else {
                int start = tokenStart(subject, offset, end, from.indexOf(number));
                int stop = number == Side.THE_REST ? end : Subjects.tokenEnd(subject, start, end);
                System.arraycopy(subject, start, target, at, stop - start);
                at += stop - start;
            }
        }
        return at;
    }

    private static int tokenStart(byte[] subject, int offset, int end, int index) {
        int start = offset;
        for (int i = 0; i < index; i++) {
            start = Math.min(end, Subjects.tokenEnd(subject, start, end) + 1);
        }
        return start;
    }

    /** Maps a subscription's {@code filter} from the first side to the second; returns null if the filter does not overlap the first pattern. */
    public byte @Nullable [] mapFilter(byte[] filter) {
        byte[][] common = intersection(Side.split(filter, 0, filter.length), from.shown);
        return common == null ? null : join(common);
    }

    /** Builds the other side from the tokens of this one, which match its pattern or are narrower. */
    private byte[] join(byte[][] tokens) {
        List<byte[]> parts = new ArrayList<>(to.shown.length + tokens.length);
        for (int i = 0; i < to.shown.length; i++) {
            int number = to.numbers[i];
            if (number == Side.LITERAL || from.wildcards == 0) {
                parts.add(to.shown[i]);
            } else if (number == Side.THE_REST) {
                parts.addAll(Arrays.asList(tokens).subList(from.shown.length - 1, tokens.length));
            } else {
                parts.add(tokens[from.indexOf(number)]);
            }
        }
        return joined(parts);
    }

    private static byte[] joined(List<byte[]> parts) {
        int length = parts.size() - 1;
        for (byte[] part : parts) {
            length += part.length;
        }
        byte[] all = new byte[length];
        int at = 0;
        for (byte[] part : parts) {
            if (at > 0) {
                all[at++] = '.';
            }
            System.arraycopy(part, 0, all, at, part.length);
            at += part.length;
        }
        return all;
    }

    /** The tokens of the intersection of two patterns, or null if they do not overlap. */
    private static byte @Nullable [][] intersection(byte[][] a, byte[][] b) {
        List<byte[]> common = new ArrayList<>();
        for (int i = 0; i < a.length || i < b.length; i++) {
            boolean restOfA = i < a.length && Arrays.equals(a[i], REST);
            boolean restOfB = i < b.length && Arrays.equals(b[i], REST);
            if (restOfA && restOfB) {
                common.add(REST);
                return common.toArray(byte[][]::new);
            }
            if (restOfA || restOfB) {
                byte[][] longer = restOfA ? b : a;
                if (i >= longer.length) {
                    return null;
                }
                common.addAll(Arrays.asList(longer).subList(i, longer.length));
                return common.toArray(byte[][]::new);
            }
            if (i >= a.length || i >= b.length) {
                return null;
            }
            boolean starOfA = Arrays.equals(a[i], STAR);
            if (!starOfA && !Arrays.equals(b[i], STAR) && !Arrays.equals(a[i], b[i])) {
                return null;
            }
            common.add(starOfA ? b[i] : a[i]);
        }
        return common.toArray(byte[][]::new);
    }

    @Override
    public String toString() {
        return new String(from.pattern, StandardCharsets.UTF_8) + " = "
                + new String(to.pattern, StandardCharsets.UTF_8);
    }

    /** One pattern, with the number of each wildcard. */
    private static final class Side {
        private static final int LITERAL = 0;
        private static final int THE_REST = -1;

        /** The tokens with ordinary wildcards. */
        private final byte[][] shown;
        /** For each token its number as a wildcard, {@link #LITERAL} or {@link #THE_REST}. */
        private final int[] numbers;

        private final byte[] pattern;
        private final boolean hasRest;

        private final int wildcards;

        private Side(byte[][] shown, int[] numbers) {
            this.shown = shown;
            this.numbers = numbers;
            this.pattern = joined(Arrays.asList(shown));
            this.hasRest = numbers[numbers.length - 1] == THE_REST;
            this.wildcards = sortedNumbers().length + (hasRest ? 1 : 0);
        }

        static Side of(String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            byte[][] tokens = split(bytes, 0, bytes.length);
            int[] numbers = new int[tokens.length];
            int stars = 0;
            for (int i = 0; i < tokens.length; i++) {
                if (Arrays.equals(tokens[i], STAR)) {
                    numbers[i] = ++stars;
                } else if (Arrays.equals(tokens[i], REST) && i == tokens.length - 1) {
                    numbers[i] = THE_REST;
                } else {
                    numbers[i] = explicitNumber(tokens[i]);
                    tokens[i] = numbers[i] == LITERAL ? tokens[i] : STAR;
                }
            }
            return new Side(tokens, numbers);
        }

        /** The 2 of {@code $2}, or {@link #LITERAL}. */
        private static int explicitNumber(byte[] token) {
            int number = 0;
            for (int i = 1; i < token.length && i < 4; i++) {
                int digit = token[i] - '0';
                if (digit < 0 || digit > 9) {
                    return LITERAL;
                }
                number = number * 10 + digit;
            }
            return token.length > 1 && token.length < 4 && token[0] == '$' ? number : LITERAL;
        }

        int[] sortedNumbers() {
            int[] named = new int[numbers.length];
            int count = 0;
            for (int number : numbers) {
                if (number > 0) {
                    named[count++] = number;
                }
            }
            Arrays.sort(named, 0, count);
            return Arrays.copyOf(named, count);
        }

        boolean repeatsWildcard() {
            int[] named = sortedNumbers();
            return IntStream.range(1, named.length).anyMatch(i -> named[i] == named[i - 1]);
        }

        int indexOf(int number) {
            for (int i = 0; i < numbers.length; i++) {
                if (numbers[i] == number) {
                    return i;
                }
            }
            throw new IllegalStateException("wildcard " + number + " is missing"); // of() has compared the sides
        }

        static byte[][] split(byte[] subject, int offset, int length) {
            List<byte[]> tokens = new ArrayList<>();
            int end = offset + length;
            int start = offset;
            for (int i = offset; i <= end; i++) {
                if (i == end || subject[i] == '.') {
                    tokens.add(Arrays.copyOfRange(subject, start, i));
                    start = i + 1;
                }
            }
            return tokens.toArray(byte[][]::new);
        }
    }
}
