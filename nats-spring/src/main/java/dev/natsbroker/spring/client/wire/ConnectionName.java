package dev.natsbroker.spring.client.wire;

import io.nats.client.Options;

/** Implemented by a connection's error listener, which is the one object of ours that jnats passes on with its options. */
public interface ConnectionName {
    /** The name of the connection among those of the application. */
    String connectionName();

    /** For log lines. */
    static String in(Options options) {
        return options.getErrorListener() instanceof ConnectionName named
                ? named.connectionName()
                : String.valueOf(options.getConnectionName());
    }
}
