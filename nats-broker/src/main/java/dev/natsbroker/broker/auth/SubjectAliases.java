package dev.natsbroker.broker.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.subject.ConcurrentFilters;
import dev.natsbroker.broker.subject.RoutedSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names that servers give to a subject in one account. A deny list holds under each of them, while an allow list is about the name in use.
 * Leaf node connections have {@linkplain Permissions#ofLeafNodeIn one exception}.
 * What an administrator has set up, such as a mapping, an import or a subject transform, is no alias.
 *
 * <pre>
 *   alias                                                             stands for
 *   $MQTT.msgs.a, $MQTT.rmsgs.a, $sparkplug.certificates.a            a
 *   ORDERS.3.a, ORDERS.3of8.a, ORDERS-of8.3.a, ORDERS.retired.a       a, if ORDERS has partitions
 *   $JS.ROUTED.ORDERS-3.MSG.S.a                                       a
 *   $JS.hub.API.a, $BROKER.hub.API.a, $JS.hub.API.$KV.a               $JS.API.a, $BROKER.API.a, $KV.a, if those lead to the domain hub
 *   $JS.ACK.domain.account.a, $JS.FC.domain.account.a                 $JS.ACK.a, $JS.FC.a
 * </pre>
 *
 * <p>Thread-safe; only changes take a lock, and checking a subject allocates nothing.
 */
public final class SubjectAliases {
    private static final List<String> OF_TOPICS = List.of("$MQTT.msgs.", "$MQTT.rmsgs.", "$sparkplug.certificates.");
    private static final byte[][] TOPICS = bytes(OF_TOPICS.stream());
    private static final byte[] ACK = bytes("$JS.ACK.");
    private static final byte[] FLOW_CONTROL = bytes("$JS.FC.");
    private static final byte[] RETIRED = bytes("retired.");
    private static final byte[] OF_COUNT = bytes("-of");
    private static final int ROUTED_PREFIX_TOKENS = 5;
    private static final int LONG_ACK_TOKENS = 11;
    private static final int LONG_FLOW_CONTROL_TOKENS = 7;

    private final Object changing = new Object();
    private final Map<String, String> wholeByPartition = new ConcurrentHashMap<>();
    private final ConcurrentFilters wholes = new ConcurrentFilters();
    private volatile byte[][] apis = {};

    /** Replaces the domains to which the API without a domain leads. */
    public void ofDomains(List<String> domains) {
        apis = bytes(domains.stream().flatMap(name -> Stream.of("$JS." + name + ".API.", "$BROKER." + name + ".API.")));
    }

    /** Notes whether a stream is a partition. A deleted one has no metadata. */
    public void ofStream(String name, Map<String, String> metadata) {
        String whole = metadata.getOrDefault("partition.of", "");
        boolean isPartition = Subjects.isValid(whole) && name.startsWith(whole + '-');
        synchronized (changing) {
            String before = isPartition ? wholeByPartition.put(name, whole) : wholeByPartition.remove(name);
            if (isPartition) {
                wholes.add(bytes(whole));
            }
            if (before != null) {
                wholes.remove(bytes(before));
            }
        }
    }

    /** Whether it is a name under which MQTT stores the message of a topic. */
    public static boolean isOfTopic(byte[] b, int off, int len) {
        return behindAny(TOPICS, b, off, off + len) >= 0;
    }

    /** Where the name of the stream begins in an ack subject of either format. */
    public static int streamInAck(byte[] b, int off, int len) {
        return skip(Subjects.tokenCount(b, off, len) >= LONG_ACK_TOKENS ? 4 : 2, b, off, off + len);
    }

    /** Whether it names a domain that is also reached without its name. */
    public boolean isOfDomain(byte[] b, int off, int len) {
        return behindAny(apis, b, off, off + len) >= 0;
    }

    /** Whether the subject is an alias of one in {@code denied}. */
    boolean standsForAny(SubjectFilters denied, byte[] b, int off, int len, byte @Nullable [] queue) {
        int end = off + len;
        for (int at = behindPrefix(b, off, end); at >= 0; at = behindPrefix(b, at, end)) {
            if (denied.matches(b, at, end - at, queue)) {
                return true;
            }
        }
        if (isOfDomain(b, off, len)) {
            return denied.matchesWithout(b, off, skip(1, b, off, end), skip(2, b, off, end), end);
        }
        boolean namesAccount = (startsWith(ACK, b, off, end) && Subjects.tokenCount(b, off, len) >= LONG_ACK_TOKENS)
                || (startsWith(FLOW_CONTROL, b, off, end)
                        && Subjects.tokenCount(b, off, len) >= LONG_FLOW_CONTROL_TOKENS);
        return namesAccount && denied.matchesWithout(b, off, skip(2, b, off, end), skip(4, b, off, end), end);
    }

    /** Filters for the subjects that those of a valid filter can stand for by a prefix. */
    public List<String> behind(String filter) {
        return Stream.iterate(withoutPrefix(filter), rest -> !rest.isEmpty(), this::withoutPrefix)
                .toList();
    }

    /** Empty if no subject of the filter has a prefix. */
    private String withoutPrefix(String filter) {
        String[] parts = filter.split("\\.", 3);
        if (parts.length == 1 || (parts.length == 2 && !parts[1].equals(">"))) {
            return "";
        }
        Stream<String> firstTokens = parts[0].equals("*") ? wholeByPartition.values().stream() : Stream.of(parts[0]);
        String number = Subjects.isLiteral(parts[1]) ? parts[1] : "0";
        if (OF_TOPICS.stream().anyMatch(prefix -> Subjects.collides(prefix + '>', filter))
                || firstTokens
                        .map(first -> bytes(first + '.' + number + ".>"))
                        .anyMatch(b -> isOfPartition(b, 0, b.length))) {
            return parts[parts.length - 1];
        }
        byte[] b = bytes(filter);
        int bucket = behindPrefix(b, 0, b.length);
        return bucket < 0 ? "" : new String(b, bucket, b.length - bucket, UTF_8);
    }

    /** Where the subject begins that stands behind a prefix; -1 if there is no prefix. */
    private int behindPrefix(byte[] b, int start, int end) {
        if (isOfTopic(b, start, end - start) || isOfPartition(b, start, end)) {
            return skip(2, b, start, end);
        }
        if (RoutedSubjects.contain(b, start, end - start)) {
            int published = skip(ROUTED_PREFIX_TOKENS, b, start, end);
            return published < end ? published : -1;
        }
        int bucket = behindAny(apis, b, start, end);
        return bucket >= 0 && b[bucket] == '$' ? bucket : -1;
    }

    /** Whatever the count is: subscribers also see what is sent by a former one. */
    private boolean isOfPartition(byte[] b, int start, int end) {
        if (wholeByPartition.isEmpty() || skip(2, b, start, end) == end) {
            return false;
        }
        int number = skip(1, b, start, end);
        if (!Character.isDigit(b[number]) && !startsWith(RETIRED, b, number, end)) {
            return false;
        }
        int count = number - 1;
        while (count > start && Character.isDigit(b[count - 1])) {
            count--;
        }
        int nameEnd = count - OF_COUNT.length;
        return wholes.match(b, start, number - 1 - start)
                || (nameEnd > start
                        && startsWith(OF_COUNT, b, nameEnd, end)
                        && wholes.match(b, start, nameEnd - start));
    }

    private static int skip(int tokens, byte[] b, int start, int end) {
        int at = start;
        for (int i = 0; i < tokens; i++) {
            at = Math.min(end, Subjects.tokenEnd(b, at, end) + 1);
        }
        return at;
    }

    private static int behindAny(byte[][] prefixes, byte[] b, int start, int end) {
        for (byte[] prefix : prefixes) {
            if (startsWith(prefix, b, start, end)) {
                return start + prefix.length;
            }
        }
        return -1;
    }

    private static boolean startsWith(byte[] prefix, byte[] b, int start, int end) {
        return end - start > prefix.length
                && b[start] == prefix[0]
                && Subjects.equal(prefix, 0, b, start, prefix.length);
    }

    private static byte[][] bytes(Stream<String> texts) {
        return texts.map(SubjectAliases::bytes).toArray(byte[][]::new);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
