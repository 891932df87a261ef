package dev.natsbroker.broker.subject;

import dev.natsbroker.broker.text.ShortDigest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The functions that stand for the hash of an account, as ack subjects of version 2 have it. Unlike the functions of a transform, they are
 * replaced once, before the subject is used. One that has no value stays, and {@link #problemOf} reports it.
 *
 * @param account the account of <code>{{account-hash()}}</code>
 * @param exporter that of <code>{{account-hash-import()}}</code>; null outside of an import
 * @param remote that of <code>{{account-hash-leaf-remote()}}</code>; null outside of a remote's deny list
 */
public record AccountFunctions(
        String account, @Nullable String exporter, @Nullable String remote) {
    private static final int HASH_LENGTH = 8;
    private static final Pattern CALL =
            Pattern.compile("\\{\\{\\s*[aA]ccount-[hH]ash(?:(-[iI]mport)|(-[lL]eaf-[rR]emote))?\\s*\\((.*)\\)\\s*}}");

    /** For the mappings and exports of an account. */
    public static AccountFunctions of(String account) {
        return new AccountFunctions(account, null, null);
    }

    public static AccountFunctions ofImport(String importer, String exporter) {
        return new AccountFunctions(importer, exporter, null);
    }

    /** A name is empty if the other server has not told it. Its hash becomes {@code *}, so that the entry still denies what it is meant to. */
    public static AccountFunctions ofDenyList(String onLeafNode, String onHub) {
        return new AccountFunctions(onLeafNode, null, onHub);
    }

    /** Whether a subject may have one of these functions. */
    public static boolean mayBeIn(String subject) {
        return subject.contains("{{");
    }

    public List<String> resolve(List<String> subjects) {
        return subjects.stream().map(this::resolve).toList();
    }

    public String resolve(String subject) {
        if (!mayBeIn(subject)) {
            return subject;
        }
        String[] tokens = subject.split("\\.", -1);
        for (int i = 0; i < tokens.length; i++) {
            String name = accountOf(tokens[i]);
            if (name != null) {
                tokens[i] = name.isEmpty() ? "*" : ShortDigest.of(name, HASH_LENGTH);
            }
        }
        return String.join(".", tokens);
    }

    private @Nullable String accountOf(String token) {
        Matcher call = CALL.matcher(token);
        if (!call.matches() || !call.group(3).isBlank()) {
            return null;
        }
        return call.group(1) != null ? exporter : call.group(2) != null ? remote : account;
    }

    /** Why a resolved subject cannot be used; null if none of these functions is left in it. */
    public static @Nullable String problemOf(String resolved) {
        if (!mayBeIn(resolved)) {
            return null;
        }
        for (String token : resolved.split("\\.", -1)) {
            if (CALL.matcher(token).matches()) {
                return "the function " + token
                        + " is not available in this context: use account-hash-import() only in imports,"
                        + " account-hash-leaf-remote() only in the deny lists of a remote, and no arguments";
            }
        }
        return null;
    }
}
