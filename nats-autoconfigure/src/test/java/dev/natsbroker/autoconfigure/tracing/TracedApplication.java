package dev.natsbroker.autoconfigure.tracing;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.reactive.ReactiveKeyValueBucket;
import dev.natsbroker.spring.reactive.ReactiveKeyValueOperations;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** Makes overlapping calls, each in a trace of its own, and prints in which trace their work was done. */
@ImportAutoConfiguration({
    NatsAutoConfiguration.class,
    NatsOutboxAutoConfiguration.class,
    NatsAgentTracingAutoConfiguration.class,
    ObservationAutoConfiguration.class,
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    TransactionAutoConfiguration.class
})
class TracedApplication {
    static final int REQUESTS = 64;
    private static final Pattern CALL = Pattern.compile("call-\\d+");

    /** The trace ids by the name of the call, which is in its subject or payload. */
    private final Map<String, String> made = new ConcurrentHashMap<>();

    private final Map<String, String> found = new ConcurrentHashMap<>();
    private final Semaphore replies = new Semaphore(0);

    public static void main(String[] properties) throws Exception {
        try (var context = new SpringApplicationBuilder(TracedApplication.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .properties(
                        "spring.docker.compose.enabled=false",
                        "nats.outbox.enabled=true",
                        "nats.jetstream.streams.SENT.subjects=sent.>",
                        "nats.jetstream.streams.ORDERS.subjects=orders",
                        "nats.jetstream.streams.LATE.subjects=late",
                        "nats.jetstream.key-value-buckets.values.history=1")
                .run()) {
            TracedApplication application = context.getBean(TracedApplication.class);
            application.send(context);
            application.continueAfterReplies(context);
            application.listen(context);
        }
    }

    private void send(ApplicationContext context) {
        ReactiveKeyValueBucket<String> bucket =
                context.getBean(ReactiveKeyValueOperations.class).bucket("values", String.class);
        bucket.put("first", "opens the bucket").block(LIMIT);
        context.getBean(Connection.class)
                .createDispatcher(this::noteHeader)
                .subscribe("$JS.API.DIRECT.GET.>")
                .subscribe("$JS.API.STREAM.MSG.GET.>")
                .subscribe("sent.>");

        run(
                "function of an update",
                call -> bucket.update(call.replace('-', '.'), old -> {
                            noteCurrent(call);
                            return "";
                        })
                        .subscribe());
        run("bucket read", call -> bucket.get(call).subscribe());
        run(
                "reactive publish",
                call -> context.getBean(ReactiveJetStreamOperations.class)
                        .publish("sent." + call, "")
                        .subscribe());
        // With the acknowledgements of nats-server, a message waits for the one before it with the same key.
        Connection connection = context.getBean(Connection.class);
        connection
                .createDispatcher(message -> {
                    noteHeader(message);
                    connection.publish(message.getReplyTo(), "{\"stream\":\"PLAIN\",\"seq\":1}".getBytes(UTF_8));
                })
                .subscribe("keyed");
        run("publish with a key", call -> {
            var unused = context.getBean(JetStreamOperations.class).publishAsync("keyed", "same", call);
        });
    }

    /** The future of a publish may be complete already, in which case its callback runs on the caller's thread. */
    private void continueAfterReplies(ApplicationContext context) {
        run("callback of a publish", call -> {
            var unused = context.getBean(JetStreamOperations.class)
                    .publishAsync("sent.unnamed", "")
                    .thenRun(() -> noteCurrent(call));
        });
        run("callback of a request", call -> {
            var unused = context.getBean(NatsOperations.class)
                    .requestAsync("echo", call, String.class)
                    .thenAccept(this::noteCurrent);
            replies.release(made.size() % REQUESTS == 0 ? REQUESTS : 0);
        });
    }

    private void listen(ApplicationContext context) throws IOException {
        run(
                "listener of the outbox",
                call -> context.getBean(TransactionTemplate.class)
                        .executeWithoutResult(status ->
                                context.getBean(TransactionalPublisher.class).publish("orders", call)));

        NatsListenerEndpointRegistry listeners = context.getBean(NatsListenerEndpointRegistry.class);
        inNewTrace("start", call -> List.of("late", "plain").forEach(listeners::start));
        run(
                "listener that a request has started",
                call -> context.getBean(JetStreamOperations.class).publish("late", call));

        // The agent would give the messages of jnats a trace.
        int port = context.getBean(Connection.class).getServerInfo().getPort();
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            write(client, "CONNECT {\"verbose\":false}");
            run("message without a trace", call -> write(client, "PUB plain " + call.length() + "\r\n" + call));
        }
    }

    private static void write(Socket client, String line) {
        try {
            client.getOutputStream().write((line + "\r\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Subscribe("echo")
    String echo(String call) {
        replies.acquireUninterruptibly();
        return call;
    }

    @JetStreamListener(stream = "ORDERS", consumer = "orders")
    @JetStreamListener(id = "late", stream = "LATE", consumer = "late", autoStartup = "false")
    @Subscribe(id = "plain", value = "plain", autoStartup = "false")
    void noteCurrent(String call) {
        found.put(call, Span.current().getSpanContext().getTraceId());
    }

    private void noteHeader(Message message) {
        Matcher call = CALL.matcher(message.getSubject() + " " + new String(message.getData(), UTF_8));
        if (call.find()) {
            String parent = message.hasHeaders() ? message.getHeaders().getLast("traceparent") : null;
            found.putIfAbsent(call.group(), parent == null ? "" : parent.substring(3, 35));
        }
    }

    private void inNewTrace(String call, Consumer<String> work) {
        Span span = GlobalOpenTelemetry.getTracer("test").spanBuilder(call).startSpan();
        made.put(call, span.getSpanContext().getTraceId());
        Context.root().with(span).wrapConsumer(work).accept(call);
        span.end();
    }

    private void run(String scenario, Consumer<String> work) {
        List<String> calls = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            calls.add("call-" + made.size());
            inNewTrace(calls.get(i), work);
        }
        await().until(() -> found.keySet().containsAll(calls));
        calls.forEach(call -> System.out.println(scenario + ": " + verdictOn(call)));
    }

    private String verdictOn(String call) {
        String trace = found.getOrDefault(call, "");
        if (trace.equals(made.get(call))) {
            return "own";
        }
        return made.containsValue(trace) ? "foreign" : "unrelated";
    }
}
