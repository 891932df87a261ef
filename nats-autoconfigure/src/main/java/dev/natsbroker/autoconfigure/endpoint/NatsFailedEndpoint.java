package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.failed.FailedMessageOperations;
import dev.natsbroker.spring.listener.jetstream.failed.Found;
import dev.natsbroker.spring.listener.jetstream.failed.ListenerRedrive;
import dev.natsbroker.spring.listener.jetstream.failed.Selection;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.support.Secrets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Actuator endpoint for the failed messages of a JetStream listener: {@code GET /actuator/natsfailed/<listener>} lists them, and {@code POST} takes
 * the action {@code retry}, {@code skip}, {@code dead-letter} or {@code redrive}. It is read-only unless its access is set, since an application that
 * exposes all endpoints has not chosen to let callers end its messages. It writes its own error responses, because Spring Boot hides the reason of
 * an exception.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@WebEndpoint(id = "natsfailed", defaultAccess = Access.READ_ONLY)
@RegisterReflectionForBinding({
    NatsFailedEndpoint.MessagesDescriptor.class,
    NatsFailedEndpoint.ErrorDescriptor.class,
    ListenerRedrive.class
})
public final class NatsFailedEndpoint implements SmartInitializingSingleton {
    private static final int DEFAULT_LIMIT = 100;

    private final NatsListenerEndpointRegistry listeners;

    /** Creates an endpoint for these listeners. */
    public NatsFailedEndpoint(NatsListenerEndpointRegistry listeners) {
        this.listeners = listeners;
    }

    @Override
    public void afterSingletonsInstantiated() {
        listeners.onRegistration(listener -> {
            if (listener instanceof StreamListenerContainer jetStream) {
                jetStream.failedMessages().expose();
            }
        });
    }

    /**
     * Lists the failed messages of all instances.
     *
     * @param limit how many to list, the oldest first; 100 if null
     */
    @ReadOperation
    public WebEndpointResponse<Object> list(@Selector String listener, @Nullable Integer limit) {
        return respond(listener, operations -> {
            int most = Objects.requireNonNullElse(limit, DEFAULT_LIMIT);
            if (most < 0) {
                throw new IllegalArgumentException("The limit is " + most + ", but must be 0 or more");
            }
            return MessagesDescriptor.of(operations.list(Selection.ALL), most);
        });
    }

    /**
     * Applies an action to one failed message or to all, or starts a redrive.
     *
     * @param stream the partition of the messages; for a redrive, the stream of the dead letters
     * @param delete confirms a skip that deletes messages
     * @param subject the subject of the dead letters, instead of the listener's
     * @param rate the messages per second of a redrive
     */
    @WriteOperation
    public WebEndpointResponse<Object> apply(
            @Selector String listener,
            @Nullable String action,
            @Nullable Long sequence,
            @Nullable Boolean all,
            @Nullable String stream,
            @Nullable Boolean delete,
            @Nullable String subject,
            @Nullable Integer rate) {
        return respond(listener, operations -> switch (String.valueOf(action).toLowerCase(Locale.ROOT)) {
            case "retry" -> describe(operations.retry(selectionOf(stream, sequence, all)));
            case "skip" -> describe(operations.skip(selectionOf(stream, sequence, all), Boolean.TRUE.equals(delete)));
            case "dead-letter" -> describe(operations.deadLetter(selectionOf(stream, sequence, all), subject));
            case "redrive" -> {
                if (sequence != null) {
                    throw new IllegalArgumentException("The sequence is " + sequence
                            + ", but a redrive takes all dead letters of the subject; leave it out");
                }
                yield operations.redrive(subject, stream, rate);
            }
            default ->
                throw new IllegalArgumentException("The action is " + (action == null ? "missing" : "'" + action + "'")
                        + ", but must be retry, skip, dead-letter or redrive");
        });
    }

    /** A misspelt field must not stand for all messages. */
    private static Selection selectionOf(@Nullable String stream, @Nullable Long sequence, @Nullable Boolean all) {
        if (Boolean.TRUE.equals(all) == (sequence != null)) {
            throw new IllegalArgumentException(
                    "The action needs either the \"sequence\" of one message or \"all\": true, but has "
                            + (sequence == null ? "neither" : "both"));
        }
        return new Selection(stream, sequence);
    }

    private static MessagesDescriptor describe(Found found) {
        return MessagesDescriptor.of(found, DEFAULT_LIMIT);
    }

    private WebEndpointResponse<Object> respond(String id, Function<FailedMessageOperations, Object> operation) {
        if (!(listeners.findContainer(id) instanceof StreamListenerContainer listener)) {
            List<String> known = listeners.getContainers().stream()
                    .filter(StreamListenerContainer.class::isInstance)
                    .map(NatsListenerContainer::getId)
                    .sorted()
                    .toList();
            return error(
                    "Listener '" + id + "' is not one of the JetStream listeners " + known,
                    WebEndpointResponse.STATUS_NOT_FOUND);
        }
        try {
            return new WebEndpointResponse<>(operation.apply(listener.failedMessages()));
        } catch (IllegalArgumentException e) {
            return error(e.getMessage(), WebEndpointResponse.STATUS_BAD_REQUEST);
        } catch (NatsException | IllegalStateException e) {
            return error(e.getMessage(), WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
        }
    }

    private static WebEndpointResponse<Object> error(@Nullable String reason, int status) {
        return new WebEndpointResponse<>(new ErrorDescriptor(Secrets.hide(String.valueOf(reason))), status);
    }

    /** Why a request has failed. */
    public record ErrorDescriptor(String error) {}

    /**
     * The messages that were found, or to which an action was applied.
     *
     * @param count how many there are, also beyond those that are listed
     * @param warnings why messages may be missing, or no longer pending
     */
    public record MessagesDescriptor(int count, List<MessageDescriptor> messages, List<String> warnings) {
        static MessagesDescriptor of(Found found, int limit) {
            return new MessagesDescriptor(
                    found.messages().size(),
                    found.messages().stream()
                            .limit(limit)
                            .map(MessageDescriptor::of)
                            .toList(),
                    found.warnings());
        }
    }

    /** A failed message without its payload, as the instance that has had it last reports it. */
    public record MessageDescriptor(
            String stream,
            long sequence,
            String subject,
            String state,
            long deliveries,
            int attempts,
            Instant failed,
            String exception,
            String message,
            String rootCause) {
        static MessageDescriptor of(FailedMessage message) {
            return new MessageDescriptor(
                    message.stream(),
                    message.sequence(),
                    message.subject(),
                    message.state().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    message.deliveries(),
                    message.attempts(),
                    message.failed(),
                    message.cause().type(),
                    Secrets.hide(message.cause().message()),
                    Secrets.hide(message.cause().root()));
        }
    }
}
