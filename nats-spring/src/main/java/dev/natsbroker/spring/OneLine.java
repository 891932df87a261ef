package dev.natsbroker.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/**
 * Escapes the characters with which a sender could start a line of its own in a log, or control a terminal.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class OneLine {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}&&[^\\t]]");

    private OneLine() {}

    static String of(String text) {
        return CONTROL.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escape(text.charAt(found.start()))));
    }

    private static String escape(char control) {
        return switch (control) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            default -> "\\u%04X".formatted((int) control);
        };
    }

    /** Returns the failure itself if all its texts are harmless, and otherwise a copy for printing, with the same stack traces. */
    public static Throwable of(Throwable failure) {
        return of(failure, new IdentityHashMap<>());
    }

    private static Throwable of(Throwable failure, Map<Throwable, Throwable> copies) {
        Throwable known = copies.get(failure);
        if (known != null) {
            return known;
        }
        if (isHarmless(failure, Collections.newSetFromMap(new IdentityHashMap<>()))) {
            return failure;
        }
        Throwable copy = new Escaped(of(failure.toString()));
        copies.put(failure, copy);
        copy.setStackTrace(failure.getStackTrace());
        Throwable cause = failure.getCause();
        if (cause != null && cause != failure) {
            copy.initCause(of(cause, copies));
        }
        for (Throwable suppressed : failure.getSuppressed()) {
            copy.addSuppressed(of(suppressed, copies));
        }
        return copy;
    }

    /** Some logging systems print the message, and others {@code toString()}. */
    private static boolean isHarmless(Throwable failure, Set<Throwable> seen) {
        if (!seen.add(failure)) {
            return true;
        }
        List<Throwable> related = new ArrayList<>(List.of(failure.getSuppressed()));
        if (failure.getCause() != null) {
            related.add(failure.getCause());
        }
        return !CONTROL.matcher(failure + " " + failure.getMessage()).find()
                && related.stream().allMatch(each -> isHarmless(each, seen));
    }

    /** Its message begins with the class of the exception that it stands for. */
    private static final class Escaped extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Escaped(String text) {
            super(text);
        }
    }
}
