package dev.natsbroker.spring.asyncapi;

import dev.natsbroker.spring.asyncapi.Channels.Channel;
import dev.natsbroker.spring.config.ListenerOperation;
import dev.natsbroker.spring.config.ListenerOperation.FromBucket;
import dev.natsbroker.spring.config.ListenerOperation.FromService;
import dev.natsbroker.spring.config.ListenerOperation.FromStream;
import dev.natsbroker.spring.config.ListenerOperation.FromSubscription;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import java.lang.reflect.Type;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The operations of one document: a listener method receives from each of its subjects, and sends to each of its {@code @SendTo} subjects. */
final class Operations {

    private final ObjectNode operations;
    private final Channels channels;
    private final Messages messages;
    private final DeclaredStreams streams;

    Operations(ObjectNode operations, Channels channels, Messages messages, DeclaredStreams streams) {
        this.operations = operations;
        this.channels = channels;
        this.messages = messages;
        this.streams = streams;
    }

    void add(ListenerOperation listener) {
        List<String> received = messages.received(listener);
        Type result = listener.signature().result();
        ObjectNode reply = result != null && isRequested(listener) ? reply(listener, result) : null;
        for (Channel channel : sourcesOf(listener)) {
            ObjectNode operation = add(listener.name(), "receive", listener);
            link(operation, channel, received);
            describe(listener.source(), operation);
            if (reply != null) {
                operation.set("reply", reply.deepCopy());
            }
        }
        if (result != null) {
            for (SubjectPattern target : listener.sendTo()) {
                link(
                        add(listener.name() + ".send", "send", listener),
                        channels.of(target),
                        List.of(messages.sent(result)));
            }
        }
    }

    private static boolean isRequested(ListenerOperation listener) {
        return listener.source() instanceof FromSubscription || listener.source() instanceof FromService;
    }

    private ObjectNode reply(ListenerOperation listener, Type result) {
        ObjectNode reply = operations.objectNode();
        Channel inbox = channels.withoutAddress(listener.name() + ".reply", "The reply subject of the request.");
        link(reply, inbox, List.of(messages.sent(result)));
        return reply;
    }

    private List<Channel> sourcesOf(ListenerOperation listener) {
        List<SubjectPattern> subjects = listener.subjects();
        if (subjects.isEmpty() && listener.source() instanceof FromStream consumer) {
            subjects = streams.subjectsOf(consumer.stream());
            if (subjects.isEmpty()) {
                return List.of(channels.withoutAddress(
                        consumer.stream(), "Any subject of the stream " + consumer.stream() + "."));
            }
        }
        return subjects.stream().map(channels::of).toList();
    }

    private ObjectNode add(String name, String action, ListenerOperation listener) {
        return operations
                .putObject(Keys.unused(operations, name))
                .put("action", action)
                .put("x-nats-connection", listener.connection());
    }

    private static void link(ObjectNode operation, Channel channel, List<String> keys) {
        channel.add(keys);
        Keys.refer(operation.putObject("channel"), "channels", channel.key());
        for (String key : keys) {
            Keys.refer(operation.withArrayProperty("messages").addObject(), "channels", channel.key(), "messages", key);
        }
    }

    private static void describe(ListenerOperation.Source source, ObjectNode operation) {
        switch (source) {
            case FromSubscription subscription -> bind(subscription.queue(), operation);
            case FromService service -> {
                bind(service.queue(), operation);
                describe(service, operation);
            }
            case FromStream stream -> {
                ObjectNode consumer = operation.putObject("x-nats-consumer").put("stream", stream.stream());
                putIfPresent(consumer, "name", stream.consumer());
                putIfPresent(consumer, "orderBy", stream.orderBy());
                putIfPresent(consumer, "deadLetter", stream.deadLetter());
            }
            case FromBucket bucket -> operation.put("x-nats-bucket", bucket.bucket());
        }
    }

    private static void describe(FromService service, ObjectNode operation) {
        ObjectNode tag = operation.putArray("tags").addObject().put("name", service.service());
        putIfPresent(tag, "description", service.description());
        ObjectNode node = operation
                .putObject("x-nats-service")
                .put("name", service.service())
                .put("version", service.version());
        new TreeMap<>(service.metadata())
                .forEach((key, value) -> node.withObjectProperty("metadata").put(key, value));
    }

    private static void bind(@Nullable String queue, ObjectNode operation) {
        if (queue != null) {
            operation
                    .putObject("bindings")
                    .putObject("nats")
                    .put("queue", queue)
                    .put("bindingVersion", "0.1.0");
        }
    }

    private static void putIfPresent(ObjectNode node, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            node.put(name, value);
        }
    }
}
