package dev.natsbroker.broker.vitals;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * How the clocks of a JetStream cluster differ. A positive offset is ahead.
 *
 * @param own the offset of this server's clock from the time that its JetStream uses
 * @param others those of the online servers from this server's clock, by name
 * @param wrong the servers, also this one, whose clocks have differed from that time for a while, and by how much
 * @param hasMajority whether the clocks of a majority agree
 */
public record ClockOffsets(
        Duration own, Map<String, Duration> others, Map<String, Duration> wrong, boolean hasMajority) {
    /** Those of a server that has heard no other. */
    public static final ClockOffsets NONE = new ClockOffsets(Duration.ZERO, Map.of(), Map.of(), false);

    /** Those of {@link #others} that are beyond the tolerance because one of the two clocks is {@link #wrong}. */
    public Map<String, Duration> lastingDifferences(String self) {
        Map<String, Duration> lasting = new TreeMap<>(others);
        lasting.keySet().removeIf(server -> !wrong.containsKey(server) && !wrong.containsKey(self));
        lasting.values().removeIf(offset -> offset.abs().compareTo(AgreedClock.TOLERANCE) <= 0);
        return lasting;
    }

    /** Such as "60 s ahead of". */
    public static String text(Duration offset) {
        return offset.abs().plusMillis(500).toSeconds() + (offset.isNegative() ? " s behind" : " s ahead of");
    }
}
