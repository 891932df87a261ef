package dev.natsbroker.spring.signature;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.KeyValueListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpoint;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.ListenerExecutionException;
import dev.natsbroker.spring.listener.ListenerSnapshot;
import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** One listener with one message, on subjects, a stream and a bucket of their own. */
final class Trial implements AutoCloseable {
    private final String id = NUID.nextGlobal();
    private final Connection client;
    private final ListenerContext application;
    private final Kind kind;
    private final Subscription results;
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    Trial(Connection client, ListenerContext application, Kind kind) throws Exception {
        this.client = client;
        this.application = application;
        this.kind = kind;
        this.results = client.subscribe(id + ".out");
        if (kind == Kind.BUCKET) {
            client.keyValueManagement()
                    .create(KeyValueConfiguration.builder(id)
                            .storageType(StorageType.Memory)
                            .build());
        } else if (hasConsumer()) {
            client.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name(id)
                            .subjects(id + ".>")
                            .storageType(StorageType.Memory)
                            .build());
        }
    }

    private boolean hasConsumer() {
        return kind == Kind.JETSTREAM || kind == Kind.BATCH;
    }

    void listen(Object bean, Method method) {
        NatsListenerEndpoint endpoint = switch (kind) {
            case CORE, REQUEST -> core(bean, method);
            case JETSTREAM, BATCH -> jetStream(bean, method);
            case BUCKET -> bucket(bean, method);
        };
        application.registry().register(endpoint, application.bean(NatsListenerContainerFactory.class));
    }

    private NatsListenerEndpoint core(Object bean, Method method) {
        CoreListenerEndpoint endpoint = new CoreListenerEndpoint(id, List.of(id + ".in.{id}"));
        endpoint.setMethod(bean, method);
        endpoint.setSendTo(kind == Kind.CORE ? List.of(id + ".out") : List.of());
        endpoint.setErrorHandler((message, failure) -> note(failure));
        return endpoint;
    }

    private NatsListenerEndpoint jetStream(Object bean, Method method) {
        JetStreamListenerEndpoint endpoint = new JetStreamListenerEndpoint(id, id, id);
        endpoint.setSubjects(List.of(id + ".in.{id}"));
        endpoint.setMethod(bean, method, kind == Kind.BATCH);
        endpoint.setSendTo(kind == Kind.JETSTREAM ? List.of(id + ".out") : List.of());
        endpoint.setSettings(settings -> settings.batchSize(1).errorHandler((message, failure, deliveries) -> {
            failures.add(failure);
            return new ErrorAction.Discard("expected");
        }));
        return endpoint;
    }

    private NatsListenerEndpoint bucket(Object bean, Method method) {
        KeyValueListenerEndpoint endpoint = new KeyValueListenerEndpoint(id, id, List.of("in.{id}"));
        endpoint.setMethod(bean, method);
        endpoint.setErrorHandler((message, failure) -> note(failure));
        return endpoint;
    }

    private @Nullable Object note(ListenerExecutionException failure) {
        failures.add(failure.getFailure());
        return null;
    }

    /** Returns when the listener is done with the message. */
    void deliver(Signature signature) throws Exception {
        Headers headers = new Headers();
        for (String header : signature.headers()) {
            String[] nameAndValue = header.split("=", 2);
            headers.add(nameAndValue[0], nameAndValue[1]);
        }
        flush();
        String subject = (kind == Kind.BUCKET ? "$KV." : "") + id + ".in.7";
        client.publish(
                subject,
                kind == Kind.REQUEST ? id + ".out" : null,
                headers,
                signature.payload().getBytes(UTF_8));
        await().until(() -> {
            ListenerSnapshot counts = application.container().getSnapshot();
            return counts.processed() > 0 || (counts.failed() > 0 && !failures.isEmpty());
        });
        flush();
    }

    private void flush() throws Exception {
        application.bean(NatsConnectionFactory.class).getConnection().flush(Wait.LIMIT);
        client.flush(Wait.LIMIT);
    }

    /** What the error handler has got. */
    List<Throwable> failures() {
        return List.copyOf(failures);
    }

    /** The payloads of the results; for a stream, only those that it has not dropped as duplicates. */
    List<String> sent() throws Exception {
        List<String> payloads = new ArrayList<>();
        if (hasConsumer()) {
            JetStreamManagement streams = client.jetStreamManagement();
            long last = streams.getStreamInfo(id).getStreamState().getLastSequence();
            for (long sequence = 2; sequence <= last; sequence++) {
                payloads.add(textOf(streams.getMessage(id, sequence).getData()));
            }
            return payloads;
        }
        while (results.getPendingMessageCount() > 0) {
            Message result = results.nextMessage(Wait.LIMIT);
            if (kind != Kind.REQUEST || result.getData().length > 0) {
                payloads.add(textOf(result.getData()));
            }
        }
        return payloads;
    }

    private static String textOf(byte @Nullable [] payload) {
        return payload == null ? "" : new String(payload, UTF_8);
    }

    @Override
    public void close() {
        application.registry().unregister(id);
        results.unsubscribe();
    }
}
