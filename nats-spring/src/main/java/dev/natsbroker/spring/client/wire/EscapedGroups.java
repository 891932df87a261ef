package dev.natsbroker.spring.client.wire;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The form in which a queue group passes jnats if jnats refuses its name. The {@link OutboundFilter} restores the name. */
public final class EscapedGroups {
    /** It never leaves the process, so that no name that an application takes from its input can begin with it. */
    private static final String PREFIX = "_GROUP-" + UUID.randomUUID() + "-";

    private static final byte[] PREFIX_BYTES = Ascii.bytes(PREFIX);

    private EscapedGroups() {}

    /** @param group has no white space, since it becomes part of a control line as it is */
    public static String escape(String group) {
        return PREFIX + HexFormat.of().formatHex(group.getBytes(StandardCharsets.UTF_8));
    }

    /** The name for which this token stands; null if it is not escaped. */
    static byte @Nullable [] restore(byte[] bytes, int from, int to) {
        return Ascii.startsWith(bytes, from, to, PREFIX_BYTES)
                ? HexFormat.of().parseHex(Ascii.text(bytes, from, to - from).substring(PREFIX.length()))
                : null;
    }
}
