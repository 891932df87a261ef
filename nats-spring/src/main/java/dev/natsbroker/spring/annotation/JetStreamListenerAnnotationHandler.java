package dev.natsbroker.spring.annotation;

import dev.natsbroker.spring.config.AttributeResolver;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.ListenerAnnotationHandler;
import dev.natsbroker.spring.config.ListenerBean;
import dev.natsbroker.spring.config.ListenerClass;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.transaction.Inbox;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.Assert;

/** Registers listeners for {@link JetStreamListener}, on methods and on classes. */
final class JetStreamListenerAnnotationHandler implements ListenerAnnotationHandler {

    @Override
    public boolean isAnnotated(Class<?> targetClass) {
        return AnnotationUtils.isCandidateClass(targetClass, JetStreamListener.class)
                && !(ListenerBean.annotatedMethods(targetClass, JetStreamListener.class)
                                .isEmpty()
                        && ListenerBean.annotatedMethods(targetClass, JetStreamHandler.class)
                                .isEmpty()
                        && onClass(targetClass).isEmpty());
    }

    /** Those of the nearest class that has any, so that a subclass can name another consumer. */
    private static List<JetStreamListener> onClass(Class<?> targetClass) {
        return MergedAnnotations.from(targetClass, SearchStrategy.TYPE_HIERARCHY).stream(JetStreamListener.class)
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
                .map(MergedAnnotation::synthesize)
                .toList();
    }

    @Override
    public void register(ListenerBean bean, NatsListenerEndpointRegistry registry) {
        for (Map.Entry<Method, List<JetStreamListener>> method :
                bean.annotatedMethods(JetStreamListener.class).entrySet()) {
            for (JetStreamListener written : method.getValue()) {
                String id = bean.idOf(written.id(), method.getKey(), registry);
                JetStreamListener annotation =
                        OverriddenAttributes.of(written, id, bean.values().getBeanFactory());
                NatsListenerContainerFactory factory = bean.containerFactory(annotation.containerFactory());
                registry.register(methodEndpoint(bean, method.getKey(), annotation, id), factory);
            }
        }
        List<JetStreamListener> onClass = onClass(bean.targetClass());
        List<ListenerClass.Handler> handlers = handlers(bean);
        Assert.isTrue(
                handlers.isEmpty() || !onClass.isEmpty(),
                "It has @JetStreamHandler methods, but no consumer for them; annotate the class with @JetStreamListener");
        for (JetStreamListener written : onClass) {
            String named = bean.values().text("id", written.id());
            String id = named.isEmpty() ? registry.uniqueId(bean.name()) : named;
            JetStreamListener annotation =
                    OverriddenAttributes.of(written, id, bean.values().getBeanFactory());
            NatsListenerContainerFactory factory = bean.containerFactory(annotation.containerFactory());
            registry.register(classEndpoint(bean, handlers, annotation, id), factory);
        }
    }

    private static JetStreamListenerEndpoint methodEndpoint(
            ListenerBean bean, Method method, JetStreamListener annotation, String id) {
        Assert.isTrue(
                annotation.typeHeader().isEmpty() && annotation.payloadType() == Void.class,
                () -> "Method " + method.getName()
                        + " has typeHeader or payloadType, which choose among the methods of a class;"
                        + " remove them, or move @JetStreamListener to the class");
        JetStreamListenerEndpoint endpoint = endpoint(id, annotation, bean.values());
        endpoint.setMethod(bean.bean(), bean.invocableMethod(method), annotation.batch());
        endpoint.setSendTo(bean.sendTo(method));
        return endpoint;
    }

    private static JetStreamListenerEndpoint classEndpoint(
            ListenerBean bean, List<ListenerClass.Handler> handlers, JetStreamListener annotation, String id) {
        Assert.isTrue(
                !annotation.batch(),
                "A listener class chooses a method for each message, and so cannot take batches; put @JetStreamListener on one method");
        AttributeResolver values = bean.values();

        String typeHeader = values.text("typeHeader", annotation.typeHeader());
        JetStreamListenerEndpoint endpoint = endpoint(id, annotation, values);
        endpoint.setListenerClass(new ListenerClass(
                bean.bean(),
                handlers,
                typeHeader.isEmpty() ? null : typeHeader,
                annotation.payloadType() == Void.class ? null : annotation.payloadType()));
        return endpoint;
    }

    private static List<ListenerClass.Handler> handlers(ListenerBean bean) {
        return bean.annotatedMethods(JetStreamHandler.class).entrySet().stream()
                .sorted(Comparator.comparing(method -> method.getKey().toString()))
                .map(method -> handler(bean, method.getKey(), method.getValue().get(0)))
                .toList();
    }

    private static ListenerClass.Handler handler(ListenerBean bean, Method method, JetStreamHandler annotation) {
        return new ListenerClass.Handler(
                bean.invocableMethod(method),
                bean.values().texts("subjects", annotation.subjects()),
                bean.values().texts("types", annotation.types()),
                annotation.isDefault(),
                bean.sendTo(method));
    }

    private static JetStreamListenerEndpoint endpoint(
            String id, JetStreamListener annotation, AttributeResolver values) {
        String consumer = values.text("consumer", annotation.consumer());
        JetStreamListenerEndpoint endpoint = new JetStreamListenerEndpoint(
                id, values.text("stream", annotation.stream()), consumer.isEmpty() ? null : consumer);
        endpoint.setSubjects(values.texts("subjects", annotation.subjects()));
        String orderBy = values.text("orderBy", annotation.orderBy());
        endpoint.setOrderBy(orderBy.isEmpty() ? null : orderBy);
        endpoint.setInbox(values.flag("inbox", annotation.inbox(), false) ? inbox(values, endpoint.getId()) : null);
        endpoint.setConnection(values.text("connection", annotation.connection()));
        endpoint.setTimeout(values.duration("timeout", annotation.timeout()));
        endpoint.setExecutor(values.optionalBean("executor", annotation.executor(), Executor.class));
        if (!annotation.autoStartup().isEmpty()) {
            endpoint.setAutoStartup(values.flag("autoStartup", annotation.autoStartup(), true));
        }
        Attributes attributes = new Attributes(annotation, values);
        endpoint.setConsumerSettings(attributes::applyTo);
        endpoint.setSettings(attributes::applyTo);
        if (attributes.hasRetries()) {
            endpoint.setRetry(attributes::applyTo);
        }
        return endpoint;
    }

    private static Inbox inbox(AttributeResolver values, String listener) {
        return values.getBeanFactory().getBeanProvider(Inbox.class).getIfAvailable(() -> {
            throw new IllegalStateException("Listener '" + listener + "' has an inbox, but there is no bean of type "
                    + Inbox.class.getName() + ": add a DataSource with a JDBC or JPA transaction manager, and set"
                    + " nats.outbox.enabled=true. An inbox cannot cover R2DBC transactions, also not with block();"
                    + " with those, remove inbox and make the listener idempotent");
        });
    }

    /** The attributes of an annotation; only those that are set are applied to the builders. */
    private record Attributes(JetStreamListener annotation, AttributeResolver values) {
        private static <T> void first(T[] values, Consumer<T> setter) {
            if (values.length > 0) {
                setter.accept(values[0]);
            }
        }

        private void text(String name, String value, Consumer<String> setter) {
            String text = values.text(name, value);
            if (!text.isEmpty()) {
                setter.accept(text);
            }
        }

        private void number(String name, String value, IntConsumer setter) {
            text(name, value, ignored -> setter.accept(Math.toIntExact(values.number(name, value, 0))));
        }

        private void duration(String name, String value, Consumer<Duration> setter) {
            Duration duration = values.duration(name, value);
            if (duration != null) {
                setter.accept(duration);
            }
        }

        private void applyTo(ConsumerSettings.Builder consumer) {
            first(annotation.mode(), consumer::mode);
            first(annotation.deliverPolicy(), consumer::deliverPolicy);
            first(annotation.replayPolicy(), consumer::replayPolicy);
            first(annotation.provision(), consumer::provision);
            text(
                    "startSequence",
                    annotation.startSequence(),
                    ignored -> consumer.startSequence(values.number("startSequence", annotation.startSequence(), 0)));
            text("startTime", annotation.startTime(), text -> consumer.startTime(time(text)));
            duration("ackWait", annotation.ackWait(), consumer::ackWait);
            number("maxAckPending", annotation.maxAckPending(), consumer::maxAckPending);
            number("maxDeliver", annotation.maxDeliver(), consumer::maxDeliver);
            text(
                    "headersOnly",
                    annotation.headersOnly(),
                    ignored -> consumer.headersOnly(values.flag("headersOnly", annotation.headersOnly(), false)));
            text("deliverGroup", annotation.deliverGroup(), consumer::deliverGroup);
            text("description", annotation.description(), consumer::description);
        }

        private static ZonedDateTime time(String text) {
            try {
                return ZonedDateTime.parse(text);
            } catch (DateTimeParseException e) {
                throw new IllegalArgumentException(
                        "Attribute 'startTime' cannot be '" + text + "': a time is written as 2026-01-31T12:00:00Z", e);
            }
        }

        private void applyTo(ListenerSettings.Builder settings) {
            first(annotation.ackMode(), settings::ackMode);
            first(annotation.startupFailurePolicy(), settings::startupFailurePolicy);
            number("concurrency", annotation.concurrency(), settings::concurrency);
            number("prefetch", annotation.prefetch(), settings::prefetch);
            number("batchSize", annotation.batchSize(), settings::batchSize);
            duration("batchWait", annotation.batchWait(), settings::batchWait);
            duration("confirmTimeout", annotation.confirmTimeout(), settings::confirmTimeout);
            duration("shutdownTimeout", annotation.shutdownTimeout(), settings::shutdownTimeout);
            duration("retryInterval", annotation.retryInterval(), settings::retryInterval);
            text(
                    "progress",
                    annotation.progress(),
                    ignored -> settings.progress(values.flag("progress", annotation.progress(), true)));
            text("deadLetter", annotation.deadLetter(), settings::deadLetterSubject);
            if (annotation.coreResults().length > 0) {
                settings.coreResults(values.texts("coreResults", annotation.coreResults()));
            }
            if (annotation.pauseOn().length > 0) {
                settings.pauseOn(List.of(annotation.pauseOn()));
            }
            JetStreamErrorHandler errorHandler =
                    values.optionalBean("errorHandler", annotation.errorHandler(), JetStreamErrorHandler.class);
            if (errorHandler != null) {
                settings.errorHandler(errorHandler);
            }
        }

        private boolean hasRetries() {
            String texts = annotation.maxAttempts()
                    + annotation.retryDelay()
                    + annotation.retryMultiplier()
                    + annotation.retryMaxDelay();
            return !texts.isEmpty() || annotation.terminal().length > 0;
        }

        private RetrySettings applyTo(RetrySettings defaults) {
            Duration delay = values.duration("retryDelay", annotation.retryDelay());
            Duration maxDelay = values.duration("retryMaxDelay", annotation.retryMaxDelay());
            String multiplier = values.text("retryMultiplier", annotation.retryMultiplier());
            Duration first = delay == null ? defaults.initialDelay() : delay;
            Duration last = maxDelay == null ? defaults.maxDelay() : maxDelay;
            return new RetrySettings(
                            Math.toIntExact(
                                    values.number("maxAttempts", annotation.maxAttempts(), defaults.maxAttempts())),
                            first,
                            multiplier.isEmpty() ? defaults.multiplier() : factor(multiplier),
                            maxDelay == null && last.compareTo(first) < 0 ? first : last,
                            defaults.terminal())
                    .withTerminal(List.of(annotation.terminal()));
        }

        private static double factor(String text) {
            try {
                return Double.parseDouble(text);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(
                        "Attribute 'retryMultiplier' cannot be '" + text + "': a number such as 2 or 1.5 is needed", e);
            }
        }
    }
}
