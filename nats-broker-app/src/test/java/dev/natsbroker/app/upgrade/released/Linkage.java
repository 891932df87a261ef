package dev.natsbroker.app.upgrade.released;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Tells a test that no longer links from one that fails. Only the JVM's own error about one of our classes counts. An error in a library, and a
 * timeout that a broken link in another thread has caused, are failures. japicmp sees to it that no link to the API breaks.
 */
final class Linkage {
    // These match text, because an assertion that expects another exception has the error only in its message.
    private static final Pattern CHANGED_MEMBER = Pattern.compile("java\\.lang\\.(?:"
            + "NoSuchMethodError: '(?:\\S+ )?"
            + "|AbstractMethodError: .* of (?:interface|abstract class) "
            + "|IllegalAccessError: .* to access .*"
            + "|(?:Instantiation|IncompatibleClassChange)Error: .*"
            + ")dev\\.natsbroker\\..*");
    /** Before JDK 21, its message does not name the class, so any field counts. */
    private static final Pattern MISSING_FIELD =
            Pattern.compile("java\\.lang\\.NoSuchFieldError: .*(?=\\s+at dev\\.natsbroker\\.)");

    private static final Pattern MISSING_CLASS = Pattern.compile(
            "java\\.lang\\.(?:NoClassDefFoundError|ClassNotFoundException): (dev[./]natsbroker[\\w./$]+)");

    private Linkage() {}

    static Optional<String> brokenLinkOf(Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        StringBuilder text = new StringBuilder();
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            StackTraceElement[] stack = cause.getStackTrace();
            text.append(cause)
                    .append("\n at ")
                    .append(stack.length == 0 ? "" : stack[0].getClassName())
                    .append('\n');
        }
        return first(CHANGED_MEMBER, text).or(() -> first(MISSING_FIELD, text)).or(() -> missingClass(text));
    }

    private static Optional<String> first(Pattern pattern, CharSequence text) {
        return pattern.matcher(text).results().map(MatchResult::group).findFirst();
    }

    /** A test may hide a class that exists, to see that the code works without an optional module. */
    private static Optional<String> missingClass(CharSequence text) {
        return MISSING_CLASS
                .matcher(text)
                .results()
                .map(missing -> missing.group(1).replace('/', '.'))
                .filter(name -> ClassLoader.getSystemResource(name.replace('.', '/') + ".class") == null)
                .findFirst();
    }
}
