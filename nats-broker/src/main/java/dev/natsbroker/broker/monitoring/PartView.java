package dev.natsbroker.broker.monitoring;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/** An optional part of the broker that is running, as monitoring shows it. Thread-safe. */
public interface PartView {
    /**
     * A figure of the part, which is read when it is scraped.
     *
     * @param name follows {@code nats.broker.} and the name of the part
     * @param isCounter whether it only grows
     * @param tags names and values in turn
     */
    record Figure(String name, String description, boolean isCounter, DoubleSupplier value, List<String> tags) {}

    /** The address of its port. */
    InetSocketAddress address();

    /** Its member of {@code /varz}. */
    default Object varz() {
        return Map.of();
    }

    /** Its meters. */
    default List<Figure> figures() {
        return List.of();
    }
}
