package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.call.HandlerRoutes.ByClass;
import dev.natsbroker.spring.listener.jetstream.call.HandlerRoutes.ByName;
import dev.natsbroker.spring.listener.jetstream.consumer.ClaimedMethods;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.listener.method.UnreadablePayloadException;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.PayloadClasses;
import dev.natsbroker.spring.support.SubjectMatcher;
import dev.natsbroker.spring.support.SubjectOverlap;
import dev.natsbroker.spring.support.converter.CloudEventHeaders;
import dev.natsbroker.spring.support.converter.MediaTypes;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.SchemaWait;
import dev.natsbroker.spring.support.converter.Tombstones;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * Chooses one of a listener's methods for each message: by its type, its subject, the class of its payload, or else the default method. A type
 * is only compared with the declared names, so a message cannot make the application load a class. Immutable.
 */
public final class HandlerSelector {

    private static final String NO_METHOD = "No method takes the message";

    /** How Jackson, which is optional, reports a subtype that this release lacks, and then the ids that it knows. */
    private static final Pattern UNKNOWN_TYPE_ID = Pattern.compile("Could not resolve type id '([^']*)'[^:]*(.*)");

    private final List<HandlerMethod> methods;
    private final List<ByName> byName;
    private final List<ByClass> byClass;
    private final @Nullable HandlerMethod defaultMethod;
    private final boolean readsTypes;
    private final @Nullable String typeHeader;
    private final @Nullable Class<?> payloadType;
    private final PayloadConverters converters;

    /**
     * Creates a selector.
     *
     * @param filter the listener's subjects; empty for all of its stream
     * @param typeHeader the header with a message's type; null for the CloudEvents attribute
     * @param payloadType what a payload is read as, for the methods that are chosen by its class; null for the class that its sender names
     * @throws IllegalArgumentException if a method could never be called, or two have an equal claim to a message
     */
    public HandlerSelector(
            List<HandlerMethod> methods,
            List<SubjectPattern> filter,
            @Nullable String typeHeader,
            @Nullable Class<?> payloadType,
            PayloadConverters converters) {
        this.methods = List.copyOf(methods);
        this.byName = HandlerRoutes.byName(methods);
        this.byClass = HandlerRoutes.byClass(methods);
        this.defaultMethod = defaultOf(methods);
        this.readsTypes = byName.stream().anyMatch(route -> route.type() != null);
        this.typeHeader = typeHeader;
        this.payloadType = payloadType;
        this.converters = converters;
        Assert.isTrue(typeHeader == null || readsTypes, "It has a typeHeader, but none of its methods has types");
        Assert.isTrue(
                payloadType == null || !byClass.isEmpty(),
                "It has a payloadType, but all of its methods are chosen by subjects or types, or are the default");
        byClass.forEach(this::requireReadable);
        if (payloadType == null) {
            byClass.forEach(this::requireOwnName);
        }
        List<SubjectPattern> delivered = filter.isEmpty() ? List.of(HandlerRoutes.ANY_SUBJECT) : filter;
        methods.forEach(method -> requireUsable(method, delivered));
    }

    private static @Nullable HandlerMethod defaultOf(List<HandlerMethod> methods) {
        List<HandlerMethod> defaults =
                methods.stream().filter(HandlerMethod::isDefault).toList();
        Assert.isTrue(defaults.size() <= 1, () -> "Only one of " + defaults + " can be the default method");
        for (HandlerMethod method : defaults) {
            Assert.isTrue(
                    method.subjects().isEmpty() && method.types().isEmpty(),
                    () -> method + " is the default method, and so can have no subjects or types");
        }
        return defaults.isEmpty() ? null : defaults.get(0);
    }

    private void requireReadable(ByClass route) {
        Assert.isTrue(
                payloadType == null
                        ? PayloadClasses.canBeNamed(route.payload())
                        : payloadType.isAssignableFrom(route.payload()),
                () -> route.target()
                        + " has no subjects and no types, so it is chosen by the class of its payload. Give it those, make it the"
                        + " default, or set the listener's payloadType to a supertype of "
                        + route.payload().getName());
    }

    private void requireOwnName(ByClass route) {
        for (ByClass other : byClass) {
            Assert.isTrue(
                    other.equals(route) || !other.name().equals(route.name()),
                    () -> "Both " + route.target() + " and " + other.target() + " take a class that senders name '"
                            + route.name() + "'; give one of them subjects or types");
        }
    }

    private static void requireUsable(HandlerMethod method, List<SubjectPattern> delivered) {
        List<String> filter = delivered.stream().map(SubjectPattern::subject).toList();
        for (SubjectPattern subject : method.subjects()) {
            Assert.isTrue(
                    SubjectOverlap.any(subject.subject(), filter),
                    () -> method + " takes '" + subject + "', but the consumer delivers only " + delivered
                            + "; add it to the listener's subjects");
        }
        List<SubjectPattern> patterns = method.patterns(delivered);
        method.method().requireVariables(patterns);
        method.sendTo().forEach(target -> target.requireFilledBy(patterns));
    }

    /** All methods. */
    public List<HandlerMethod> methods() {
        return methods;
    }

    public ClaimedMethods claims() {
        Set<String> claims = new TreeSet<>();
        byName.forEach(
                route -> claims.add(route.subject().subject() + (route.type() == null ? "" : " " + route.type())));
        byClass.forEach(route -> claims.add("> " + route.payload().getSimpleName()));
        if (defaultMethod != null) {
            claims.add(">");
        }
        return new ClaimedMethods(claims);
    }

    /**
     * Chooses the method of a delivery. If there is only the default method, or none, it returns the test for the {@link #claims} of other releases;
     * otherwise null.
     */
    public @Nullable Predicate<String> choose(Delivery delivery) {
        try {
            HandlerMethod chosen = select(delivery.message());
            delivery.method = chosen;
            return chosen.isDefault() ? claim -> takes(claim, delivery.message(), null) : null;
        } catch (InvalidMessageException e) {
            return claim -> takes(claim, delivery.message(), e);
        } catch (RuntimeException | Error e) {
            return null; // the call meets it again, and handles it
        }
    }

    /** Whether the method of another release would take a message: by its subject, and by its type or class. */
    private boolean takes(String claim, Message message, @Nullable RuntimeException failure) {
        if (claim.equals(">")) { // a default method gets nothing unreadable
            return failure != null && String.valueOf(failure.getMessage()).startsWith(NO_METHOD);
        }
        String[] parts = claim.split(" ", 2);
        try {
            return SubjectMatcher.covers(parts[0], message.getSubject())
                    && (parts.length == 1
                            || hasType(message, parts[1])
                            || (parts[0].equals(">") && hasClass(message, parts[1], failure)));
        } catch (RuntimeException unreadable) {
            return false;
        }
    }

    /** A release without types cannot know which header has them. */
    private boolean hasType(Message message, String type) {
        Headers headers = readsTypes ? null : message.getHeaders();
        return (headers != null
                        && headers.entrySet().stream()
                                .anyMatch(each -> each.getValue().contains(type)))
                || type.equals(typeOf(message));
    }

    private boolean hasClass(Message message, String simpleName, @Nullable RuntimeException failure) {
        if (endsWith(PayloadClasses.in(message.getHeaders()), MessageKeys.encode(simpleName))) {
            return true;
        }
        Matcher id = UNKNOWN_TYPE_ID.matcher(failure == null ? "" : String.valueOf(failure.getMessage()));
        if (id.find()) { // if this release's ids are not the names of their classes, an unknown one can be that of any
            return endsWith(id.group(1), simpleName)
                    || byClass.stream()
                            .noneMatch(own -> id.group(2).contains(own.payload().getSimpleName()));
        }
        Object payload = payloadOf(message);
        return payload != null && isOrExtends(payload.getClass(), simpleName);
    }

    private static boolean endsWith(@Nullable String name, String simpleName) {
        return name != null && ("." + name.replace('$', '.')).endsWith("." + simpleName);
    }

    private static boolean isOrExtends(@Nullable Class<?> type, String name) {
        return type != null
                && (type.getSimpleName().equals(name)
                        || isOrExtends(type.getSuperclass(), name)
                        || Stream.of(type.getInterfaces()).anyMatch(each -> isOrExtends(each, name)));
    }

    /** The method that was chosen for the delivery, or else as {@link #select(Message)}. */
    HandlerMethod select(Message message, Ack ack) {
        return ack instanceof Delivery delivery && delivery.method instanceof HandlerMethod chosen
                ? chosen
                : select(message);
    }

    /** @throws InvalidMessageException if no method takes the message */
    HandlerMethod select(Message message) {
        String type = readsTypes ? typeOf(message) : null;
        for (ByName route : byName) {
            if (route.takes(message.getSubject(), type)) {
                return route.target();
            }
        }
        return payloadType == null ? selectByNamedClass(message, type) : selectByReadClass(message, type);
    }

    private HandlerMethod selectByReadClass(Message message, @Nullable String type) {
        Object payload = payloadOf(message);
        for (ByClass route : byClass) {
            if (route.payload().isInstance(payload)) {
                return route.target();
            }
        }
        return defaultFor(
                message, type, payload == null ? null : payload.getClass().getSimpleName());
    }

    /** An object of which nothing is known is not left to the default method, which may ignore it: it can be of a known class. */
    private HandlerMethod selectByNamedClass(Message message, @Nullable String type) {
        Headers headers = message.getHeaders();
        if (byClass.isEmpty()
                || Tombstones.isOne(message)
                || (message.getData().length == 0 && MediaTypes.in(headers) == null)) {
            return defaultFor(message, type, null);
        }
        String name = PayloadClasses.in(headers);
        for (ByClass route : byClass) {
            if (route.name().equals(name)) {
                return route.target();
            }
        }
        if (PayloadClasses.mayBeAny(headers) && type == null && !CloudEventHeaders.declareEvent(headers)) {
            throw new InvalidMessageException(
                    "No method can be chosen for the message on '" + message.getSubject() + "': it has no header "
                            + PayloadClasses.HEADER
                            + ". Send it with the starter, set that header, or choose the methods by subjects",
                    null);
        }
        return defaultFor(message, type, name);
    }

    private HandlerMethod defaultFor(Message message, @Nullable String type, @Nullable String className) {
        if (defaultMethod == null) {
            throw new InvalidMessageException(
                    NO_METHOD + " on '" + message.getSubject() + "'"
                            + (type == null ? "" : " of type '" + type + "'")
                            + (className == null ? "" : " with a " + className)
                            + "; add one, or one with @JetStreamHandler(isDefault = true)",
                    null);
        }
        return defaultMethod;
    }

    private @Nullable String typeOf(Message message) {
        Headers headers = message.getHeaders();
        if (typeHeader != null) {
            return headers == null ? null : headers.getFirst(typeHeader);
        }
        String type = CloudEventHeaders.typeOf(message);
        if (type == null && message.getData().length > 0 && CloudEventHeaders.declareEvent(headers)) {
            throw new InvalidMessageException(
                    "No method can be chosen for the CloudEvent on '" + message.getSubject()
                            + "': it has no readable type",
                    null);
        }
        return type;
    }

    /** An unreadable payload is not left to the default method, which may ignore it: it can be a damaged event of a known class. */
    private @Nullable Object payloadOf(Message message) {
        if (payloadType == null || Tombstones.isOne(message)) {
            return null;
        }
        try {
            return converters.read(message, payloadType);
        } catch (PayloadConversionException e) {
            throw new UnreadablePayloadException(
                    "No method can be chosen for the message on '" + message.getSubject() + "': " + e.getMessage(), e);
        } catch (RuntimeException e) {
            throw SchemaWait.markIncoming(e);
        }
    }
}
