package dev.natsbroker.broker.jetstream.engine;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Prints what happens in a simulation of JetStream, one event a line, with {@code -Dsimulation.trace=true}. */
public final class SimulationTrace {
    public static final String PROPERTY = "simulation.trace";

    private static final boolean IS_ON = Boolean.getBoolean(PROPERTY);

    private SimulationTrace() {}

    /** @param parts become text only if the trace is on; an array of bytes is shown in full */
    public static void print(long nanos, Object... parts) {
        if (IS_ON) {
            StringBuilder line = new StringBuilder().append(nanos);
            for (Object part : parts) {
                append(line.append(' '), part instanceof byte[] bytes ? bytes : bytesOf(part));
            }
            System.out.println(line);
        }
    }

    private static byte[] bytesOf(Object part) {
        return String.valueOf(part).getBytes(StandardCharsets.UTF_8);
    }

    private static void append(StringBuilder line, byte[] bytes) {
        for (byte each : bytes) {
            if (each >= ' ' && each <= '~' && each != '%') {
                line.append((char) each);
            } else {
                HexFormat.of().toHexDigits(line.append('%'), each);
            }
        }
    }
}
