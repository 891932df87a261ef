package dev.natsbroker.broker.auth;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A credentials file for operator mode: the user's JWT, and the seed that proves its ownership. Both are found however an editor or a mail
 * program has encoded, wrapped or indented the text.
 *
 * @param jwt the JWT
 * @param seed the seed of the user's NKey
 */
public record CredentialsFile(String jwt, String seed) {
    private static final Pattern BLOCK = Pattern.compile("-{3,}BEGIN [^-]*-{3,}(.*?)(?<!-)-{3,}END ", Pattern.DOTALL);
    private static final Pattern FOREIGN = Pattern.compile("[^\\w.-]");
    private static final Pattern WORD = Pattern.compile("[\\w.-]+");
    private static final Pattern JWT = Pattern.compile("eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]+");
    private static final Pattern SEED = Pattern.compile("SU[A-Z2-7]{56}");

    /**
     * Reads a file of keys or certificates. All that matters in it is ASCII, so without the zeros of UTF-16 every encoding reads alike.
     */
    public static String textOf(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).replaceAll("[^\\x01-\\x7F]", "");
    }

    /**
     * Parses a credentials file.
     *
     * @throws IllegalArgumentException if the text is not a credentials file
     */
    public static CredentialsFile parse(String text) {
        String jwt = find(JWT, text).orElseThrow(() -> lacks("user JWT"));
        return new CredentialsFile(jwt, seedIn(text));
    }

    /**
     * Finds the user's seed in a credentials file, or in a file with only an NKey.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static String seedIn(String text) {
        return find(SEED, text).orElseThrow(() -> lacks("user seed, which has 58 characters and begins with SU"));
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

    private static IllegalArgumentException lacks(String part) {
        return new IllegalArgumentException("is not a credentials file: it has no " + part);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "CredentialsFile";
    }
}
