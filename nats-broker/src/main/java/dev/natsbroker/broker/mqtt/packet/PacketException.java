package dev.natsbroker.broker.mqtt.packet;

/** A packet for which the connection is closed. */
public final class PacketException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final ReasonCode reason;

    /** @param problem for the log, and for the reason string of version 5 */
    public PacketException(ReasonCode reason, String problem) {
        super(problem, null, false, false);
        this.reason = reason;
    }

    /** Throws unless the condition holds. */
    public static void require(boolean condition, ReasonCode reason, String problem) {
        if (!condition) {
            throw new PacketException(reason, problem);
        }
    }

    /** What the client is told. */
    public ReasonCode reason() {
        return reason;
    }
}
