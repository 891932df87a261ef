package dev.natsbroker.broker.connection;

import io.netty.util.NetUtil;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The recent failures at the console's port by address, and how long the next sign-in from there waits. Thread-safe.
 *
 * <p>It waits before its credentials are checked, or a client could take a missing response for a rejection. The wait has a limit and nobody is
 * refused, because behind a proxy all users have the address of whoever guesses.
 */
final class FailedSignIns {

    private static final int FAILURES_WITHOUT_DELAY = 3;
    private static final long FIRST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Up to four seconds, well within the ten that the page waits. */
    private static final int DOUBLINGS_MAX = 4;

    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int ADDRESSES_MAX = 10_000;
    private static final int IPV6_NETWORK_BYTES = 8;

    private record Failures(long count, long lastNanos) {}

    private final Object lock = new Object();
    /** In the order of their last failures. */
    private final Map<String, Failures> byNetwork = new LinkedHashMap<>();

    /** A success resets nothing: whoever has one login could otherwise guess the others at full speed. */
    void add(String address, long nowNanos) {
        String network = networkOf(address);
        synchronized (lock) {
            long count = countOf(network, nowNanos) + 1;
            byNetwork.remove(network);
            byNetwork.put(network, new Failures(count, nowNanos));
            if (byNetwork.size() > ADDRESSES_MAX) {
                byNetwork.remove(byNetwork.keySet().iterator().next());
            }
        }
    }

    long delayNanos(String address, long nowNanos) {
        synchronized (lock) {
            long doublings = countOf(networkOf(address), nowNanos) - FAILURES_WITHOUT_DELAY;
            return doublings < 0 ? 0 : FIRST_DELAY_NANOS << Math.min(doublings, DOUBLINGS_MAX);
        }
    }

    private long countOf(String network, long nowNanos) {
        Failures failures = byNetwork.get(network);
        return failures == null || nowNanos - failures.lastNanos > REMEMBERED_NANOS ? 0 : failures.count;
    }

    /** One host can use all addresses of an IPv6 network. */
    private static String networkOf(String address) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        return bytes == null || bytes.length < IPV6_NETWORK_BYTES
                ? address
                : HexFormat.of().formatHex(bytes, 0, IPV6_NETWORK_BYTES);
    }
}
