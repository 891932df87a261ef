package dev.natsbroker.autoconfigure.client;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the JWT and the seed in credentials, however an editor or a mail program has encoded, wrapped or indented them. The broker has the
 * same rules, but an application need not have the broker.
 */
final class CredentialsText {

    private static final Pattern BLOCK = Pattern.compile("-{3,}BEGIN [^-]*-{3,}(.*?)(?<!-)-{3,}END ", Pattern.DOTALL);
    private static final Pattern FOREIGN = Pattern.compile("[^\\w.-]");
    private static final Pattern WORD = Pattern.compile("[\\w.-]+");
    private static final Pattern JWT = Pattern.compile("eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]+");
    private static final Pattern SEED = Pattern.compile("SU[A-Z2-7]{56}");

    private CredentialsText() {}

    /** All that matters is ASCII, so without the zeros of UTF-16 every encoding reads alike. */
    static String of(byte[] file) {
        return new String(file, StandardCharsets.ISO_8859_1).replaceAll("[^\\x01-\\x7F]", "");
    }

    static Optional<String> jwtIn(String text) {
        return find(JWT, text);
    }

    static Optional<String> seedIn(String text) {
        return find(SEED, text);
    }

    /** The blocks come first, because a comment may have earlier credentials. */
    private static Optional<String> find(Pattern wanted, String text) {
        Stream<String> blocks = BLOCK.matcher(text)
                .results()
                .map(block -> FOREIGN.matcher(block.group(1)).replaceAll(""));
        return Stream.concat(blocks, WORD.matcher(text).results().map(MatchResult::group))
                .filter(wanted.asMatchPredicate())
                .findFirst();
    }
}
