package dev.natsbroker.broker.text;

import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Text from the operating system: variables, arguments and file names.
 *
 * <p>Without a locale the JVM decodes these as ASCII, whatever its options, and replaces every other byte with U+FFFD. The launcher sets a
 * locale; in any other JVM, such text is refused.
 */
public final class NativeText {
    /** The cause and its remedy, for the end of a message. */
    public static final String NO_LOCALE = "the JVM has no UTF-8 locale: start it with LC_ALL=C.UTF-8";

    private static final char REPLACEMENT = '\uFFFD';
    private static final boolean HAS_UTF_8_NAMES = "UTF-8".equals(System.getProperty("sun.jnu.encoding"));

    private NativeText() {}

    /** Whether the JVM has lost letters of this text for lack of a locale. */
    public static boolean isGarbled(String text) {
        return text.indexOf(REPLACEMENT) >= 0 && !HAS_UTF_8_NAMES;
    }

    /** What a JVM without a locale makes of this text. */
    public static String garbled(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.US_ASCII);
    }

    /** The name of a listed file that another program has written in UTF-8. A URI has the bytes of the name, in any locale. */
    public static String fileName(Path file) {
        String name = String.valueOf(file.getFileName());
        if (HAS_UTF_8_NAMES || garbled(name).equals(name)) {
            return name;
        }
        String path = Objects.requireNonNull(file.toUri().getPath());
        int end = path.endsWith("/") ? path.length() - 1 : path.length();
        return path.substring(path.lastIndexOf('/', end - 1) + 1, end);
    }

    /**
     * The path that a user has written.
     *
     * @throws UnencodablePathException if it needs another locale
     * @throws InvalidPathException if it is no path
     */
    public static Path path(String text) {
        Path path;
        try {
            path = Path.of(text);
        } catch (InvalidPathException e) {
            throw !HAS_UTF_8_NAMES && e.getReason().contains("unmappable")
                    ? new UnencodablePathException(text, "its name")
                    : e;
        }
        // The JVM would resolve it against another directory, with question marks in its name.
        if (!path.isAbsolute() && isGarbled(System.getProperty("user.dir", ""))) {
            throw new UnencodablePathException(text, "the working directory");
        }
        return path;
    }

    /** A path that would be valid in a UTF-8 locale. */
    public static final class UnencodablePathException extends InvalidPathException {
        private static final long serialVersionUID = 1;

        private UnencodablePathException(String path, String part) {
            super(path, part + " is not ASCII, and " + NO_LOCALE);
        }
    }
}
