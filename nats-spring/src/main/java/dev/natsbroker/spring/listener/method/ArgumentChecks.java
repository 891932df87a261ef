package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.ValueConstants;
import org.springframework.messaging.handler.annotation.support.DestinationVariableMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

/**
 * Finds the arguments that compile, but cannot get what they ask for. A required one fails the start, as it would fail the messages. An optional one
 * only causes a warning, because its method may serve other listeners too, and so does an argument that works but may be a mistake.
 */
record ArgumentChecks(
        ListenerMethod method,
        List<ListenerArgument> arguments,
        ListenerKind kind,
        List<SubjectPattern> subjects,
        PayloadConverters converters) {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerMethod.class);
    private static final String ONE_FOR_A_BATCH =
            "takes one value, but each message of a batch has its own; declare a List";
    private static final String NO_NAME = "needs a name in its annotation, or compilation with -parameters";

    /** @throws IllegalArgumentException for the first required argument that cannot be resolved */
    void check() {
        for (ListenerArgument argument : arguments) {
            String defect = defectOf(argument);
            if (defect != null && (defect.equals(NO_NAME) || !isOptional(argument))) {
                throw new IllegalArgumentException(
                        "Argument " + argument.position() + " of " + method.getShortLogMessage() + " " + defect);
            }
            String problem = defect == null ? doubtOf(argument) : defect;
            if (problem != null) {
                LOG.warn("Argument {} of {} {}", argument.position(), method.getShortLogMessage(), problem);
            }
        }
        if (KotlinDetector.isKotlinType(method.getBeanType()) && !KotlinDetector.isKotlinReflectPresent()) {
            LOG.warn(
                    "Nullable types, default arguments and value classes have no effect in {}; add org.jetbrains.kotlin:kotlin-reflect",
                    method.getShortLogMessage());
        }
    }

    private static boolean isOptional(ListenerArgument argument) {
        Header header = argument.parameter().getParameterAnnotation(Header.class);
        Payload payload = argument.parameter().getParameterAnnotation(Payload.class);
        return argument.parameter().isOptional()
                || (payload != null && !payload.required())
                || (header != null
                        && (!header.required() || !header.defaultValue().equals(ValueConstants.DEFAULT_NONE)));
    }

    /** Why it cannot be resolved; null if it can. */
    private @Nullable String defectOf(ListenerArgument argument) {
        HandlerMethodArgumentResolver resolver = argument.resolver();
        Header header = argument.parameter().getParameterAnnotation(Header.class);
        if (header != null && resolver instanceof ArgumentResolvers.OfHeader) {
            return ofHeader(argument, nameOf(header.name(), argument));
        }
        DestinationVariable variable = argument.parameter().getParameterAnnotation(DestinationVariable.class);
        if (variable != null && resolver instanceof DestinationVariableMethodArgumentResolver) {
            return ofVariable(argument, nameOf(variable.value(), argument));
        }
        if (resolver instanceof ArgumentResolvers.OfNative || resolver instanceof ArgumentResolvers.OfSender) {
            return kind == ListenerKind.BUCKET
                    ? "needs a message, which a change in a bucket does not have; take a BucketEntry"
                    : ofCount(argument);
        }
        if (!argument.isPayload()) {
            return null;
        }
        return Optional.ofNullable(ofPayloadType(argument.valueType()))
                .or(() -> Optional.ofNullable(ofCount(argument)))
                .or(() -> Optional.ofNullable(ofAnnotations(argument)))
                .orElse(null);
    }

    /** Why it may not be what its author means. */
    private @Nullable String doubtOf(ListenerArgument argument) {
        Header header = argument.parameter().getParameterAnnotation(Header.class);
        if (header != null) {
            return HeaderChecks.ifKafkas(nameOf(header.name(), argument));
        }
        if (!argument.isPayload()) {
            return null;
        }
        return Optional.ofNullable(ofSecondPayload(argument))
                .or(() -> Optional.ofNullable(ofReactive(argument.container())))
                .or(() -> Optional.ofNullable(ofKotlinClass(argument.valueType())))
                .orElse(null);
    }

    private static @Nullable String nameOf(String given, ListenerArgument argument) {
        return given.isEmpty() ? argument.parameter().getParameterName() : given;
    }

    private @Nullable String ofCount(ListenerArgument argument) {
        return kind == ListenerKind.BATCH && argument.container() == null ? ONE_FOR_A_BATCH : null;
    }

    private @Nullable String ofHeader(ListenerArgument argument, @Nullable String name) {
        if (name == null) {
            return NO_NAME;
        }
        String reason = HeaderChecks.whyAbsent(name, kind);
        if (reason != null) {
            return "takes the header '" + name + "', which this listener does not get: " + reason;
        }
        return name.equals(NatsHeaders.STREAM) || name.equals(NatsHeaders.CONSUMER) ? null : ofCount(argument);
    }

    private @Nullable String ofVariable(ListenerArgument argument, @Nullable String name) {
        if (name == null) {
            return NO_NAME;
        }
        long having = subjects.stream()
                .filter(subject -> subject.variableNames().contains(name))
                .count();
        return having == 0 || (having < subjects.size() && !argument.parameter().isOptional())
                ? "needs a placeholder {" + name + "} in the listener's subjects or keys, which are " + subjects
                : ofCount(argument);
    }

    /** By name, since Kafka is no dependency, and the packages of the others depend on this one. */
    private static @Nullable String ofPayloadType(Class<?> type) {
        String name = type.getName();
        String mistaken = "is a " + name + ", which would be read from the payload; ";
        if (name.startsWith("org.apache.kafka.") || name.startsWith("org.springframework.kafka.")) {
            return mistaken + "take Spring's Message<T> for a record and its metadata, an Ack to acknowledge,"
                    + " and use the NatsListenerEndpointRegistry to control the consumer";
        }
        return switch (name) {
            case "dev.natsbroker.spring.listener.jetstream.Ack" ->
                mistaken + "only a @JetStreamListener takes an Ack, as a plain argument";
            case "dev.natsbroker.spring.kv.BucketEntry" -> mistaken + "only a @KeyValueListener takes an entry";
            default ->
                ReactiveTypes.isOne(type) && ReactiveTypes.adapterOf(type) == null
                        ? mistaken
                                + "take the value itself, or add reactor-core and, for a Flow, kotlinx-coroutines-reactor"
                        : null;
        };
    }

    private static @Nullable String ofAnnotations(ListenerArgument argument) {
        Payload payload = argument.parameter().getParameterAnnotation(Payload.class);
        if (payload != null) {
            return payload.expression().isEmpty()
                    ? null
                    : "has an expression in @Payload, which is not supported; take the whole payload";
        }
        return argument.parameter().hasParameterAnnotation(Headers.class)
                ? "has @Headers, and so must be a Map<String, Object>"
                : null;
    }

    private @Nullable String ofSecondPayload(ListenerArgument argument) {
        if (argument.parameter().hasParameterAnnotation(Payload.class)) {
            return null;
        }
        boolean isSecond = arguments.stream()
                .filter(ListenerArgument::isPayload)
                .anyMatch(other -> other.position() < argument.position()
                        || other.parameter().hasParameterAnnotation(Payload.class));
        return isSecond
                ? "gets the payload, as another argument does; annotate it with @Header or @DestinationVariable,"
                        + " or with @Payload if that is what you mean"
                : null;
    }

    private @Nullable String ofReactive(@Nullable ArgumentContainer container) {
        if (container == null || container.adapter() == null) {
            return null;
        }
        if (kind != ListenerKind.BATCH && container.holdsSeveral()) {
            return "holds one payload, since the method is called for each message; take the payload itself,"
                    + " or use @JetStreamListener(batch = true)";
        }
        return method.isAsynchronous()
                ? null
                : "is reactive, but the message counts as handled when the method returns;"
                        + " return a Mono of the work, or make it a suspend function";
    }

    private @Nullable String ofKotlinClass(Class<?> type) {
        return converters.lacksKotlinModuleFor(type)
                ? "is a Kotlin class, which Jackson may not be able to create, or to give its default values; add"
                        + " tools.jackson.module:jackson-module-kotlin, and without Spring Boot a JsonMapper bean that has it"
                : null;
    }
}
