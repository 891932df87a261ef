package dev.natsbroker.spring.core.connection;

import dev.natsbroker.spring.client.ClientLibrary;
import dev.natsbroker.spring.client.ClientOptions;
import dev.natsbroker.spring.client.Internals;
import dev.natsbroker.spring.client.ReaderWatch;
import dev.natsbroker.spring.client.SocketCheck;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.pull.PackCheck;
import dev.natsbroker.spring.support.CopiedHeaders;

/** Tries, in memory, what every connection assumes of its libraries. Thread-safe. */
public final class ClientChecks {
    private static volatile boolean havePassed;

    private ClientChecks() {}

    /** @throws IllegalStateException if a library is too old, or lacks internals that the starter uses */
    public static void require() {
        if (havePassed) {
            return;
        }
        ClientLibrary.requireSupported();
        Internals.require("io.nats:jnats", () -> {
            ClientOptions.check();
            SocketCheck.run();
            ReaderWatch.check();
            Producer.check();
            PackCheck.run();
            CopiedHeaders.check();
        });
        Internals.require("org.springframework.security:spring-security-core", ThreadContext::check);
        havePassed = true;
    }
}
