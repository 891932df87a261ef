package dev.natsbroker.spring.client;

import io.nats.client.Options;
import java.util.List;
import org.springframework.util.ClassUtils;

/** The non-public classes that jnats loads only when it connects. */
public final class ClientClasses {
    static final List<String> NAMES = List.of(
            "io.nats.client.impl.NatsImpl",
            "io.nats.client.impl.NatsConnection",
            "io.nats.client.impl.NatsConnection$1",
            "io.nats.client.impl.NatsConnection$SubjectReplyValidator",
            "io.nats.client.impl.NatsConnectionReader",
            "io.nats.client.impl.NatsConnectionWriter",
            "io.nats.client.impl.WriterMessageQueue",
            "io.nats.client.impl.ProtocolMessage",
            "io.nats.client.impl.MarkerMessage",
            "io.nats.client.impl.NatsStatistics",
            "io.nats.client.impl.SocketDataPortWithWriteTimeout",
            "io.nats.client.impl.NatsServerPool",
            "io.nats.client.impl.ServerPoolEntry",
            "io.nats.client.impl.NatsDispatcher",
            "io.nats.client.impl.NatsDispatcherWithExecutor",
            "io.nats.client.impl.ConsumerMessageQueue",
            "io.nats.client.impl.NatsSubscription",
            "io.nats.client.support.NatsRequestCompletableFuture",
            "io.nats.client.support.ScheduledTask",
            "io.nats.client.support.Validator");

    private ClientClasses() {}

    /** Loads those that this version of jnats has, so that connecting need not. */
    public static void preload() {
        for (String name : NAMES) {
            ClassUtils.isPresent(name, Options.class.getClassLoader());
        }
    }
}
