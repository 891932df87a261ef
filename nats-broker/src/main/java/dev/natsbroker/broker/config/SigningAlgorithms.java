package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The names in {@code allowed_algorithms}. Those of Ed25519 are case-insensitive.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SigningAlgorithms {
    /** The algorithm of all keys, and the name in JWTs of version 1. It includes {@link #ED25519_NKEY}. */
    public static final String ED25519 = "ed25519";
    /** The name in JWTs of version 2. */
    public static final String ED25519_NKEY = "ed25519-nkey";

    private static final List<String> POST_QUANTUM = List.of("ML-DSA-44", "ML-DSA-65", "ML-DSA-87");
    private static final String ADVICE = ": list ed25519-nkey, or ed25519 to allow JWTs of version 1 too";

    private SigningAlgorithms() {}

    /** The allowed names in their usual spelling, with the one that another includes; empty if all are allowed. */
    public static List<String> allowedBy(List<String> configured) {
        Set<String> names = new LinkedHashSet<>();
        for (String name : configured) {
            names.add(isEd25519(name) ? name.toLowerCase(Locale.ROOT) : name);
        }
        if (names.contains(ED25519)) {
            names.add(ED25519_NKEY);
        }
        return List.copyOf(names);
    }

    /** An empty list would read as "none", and mean "all". */
    static List<String> read(ConfigEntry entry) {
        List<String> names = entry.strings();
        if (names.isEmpty()) {
            throw entry.error("allowed_algorithms cannot be empty" + ADVICE);
        }
        return names;
    }

    static @Nullable String problemOf(String option, List<String> names) {
        for (String name : names) {
            if (!isEd25519(name) && !POST_QUANTUM.contains(name)) {
                return "unsupported algorithm " + GoFormat.quote(name) + " in " + option + ADVICE;
            }
        }
        return !names.isEmpty() && POST_QUANTUM.containsAll(names)
                ? option + " " + names + " has only post-quantum algorithms, which are not supported by this version"
                        + ADVICE
                : null;
    }

    private static boolean isEd25519(String name) {
        return name.equalsIgnoreCase(ED25519) || name.equalsIgnoreCase(ED25519_NKEY);
    }
}
