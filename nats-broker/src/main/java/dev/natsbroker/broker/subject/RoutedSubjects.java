package dev.natsbroker.broker.subject;

/**
 * The subjects on which servers talk to a partition. No client publishes there, and no wildcard of a client matches them.
 *
 * <pre>
 *   $JS.ROUTED.partition.MSG.S.subject    a publish that the subscribers of the subject have got
 *   $JS.ROUTED.partition.MSG.P.subject    a publish that came with a prefix, so that they have not
 *   $JS.ROUTED.stream.ID.number           a request for the sequence of a message id, or the response
 * </pre>
 */
public final class RoutedSubjects {
    public static final String PREFIX = "$JS.ROUTED.";
    public static final String ALL = PREFIX + '>';

    private static final byte[] PREFIX_BYTES = Subjects.bytes(PREFIX);

    private RoutedSubjects() {}

    public static boolean contain(byte[] b, int off, int len) {
        return len > PREFIX_BYTES.length
                && b[off] == '$'
                && Subjects.equal(PREFIX_BYTES, 0, b, off, PREFIX_BYTES.length);
    }

    /** What stands before the subject of a publish. Both forms have the same length. */
    public static byte[] prefixOf(String partition, boolean hadPrefix) {
        return Subjects.bytes(PREFIX + partition + (hadPrefix ? ".MSG.P." : ".MSG.S."));
    }

    public static String publishesOf(String partition) {
        return PREFIX + partition + ".MSG.*.>";
    }

    public static String ofIds(String stream, String number) {
        return PREFIX + stream + ".ID." + number;
    }
}
