package dev.natsbroker.spring.websocket;

import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.broker.AbstractBrokerMessageHandler;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.messaging.simp.user.SimpUser;
import org.springframework.messaging.simp.user.UserDestinationMessageHandler;
import org.springframework.messaging.simp.user.UserDestinationResult;
import org.springframework.messaging.support.ExecutorChannelInterceptor;
import org.springframework.messaging.support.InterceptableChannel;
import org.springframework.messaging.support.NativeMessageHeaderAccessor;

/**
 * Gives each message that this instance's broker or user destination handler is about to handle to the same handler of the other instances.
 * It is the last interceptor of its channels, so it sees only what the application and Spring Security have let pass. Messages of other
 * instances go straight to the handler, so that they are neither intercepted twice nor forwarded again.
 *
 * <p>A user's message is forwarded under the user's name, and each instance resolves it to its own sessions. So each session gets it once,
 * also one of which the others have not heard yet. Thread-safe.
 */
final class MessageForwarder implements ExecutorChannelInterceptor {

    private static final Logger log = LoggerFactory.getLogger(MessageForwarder.class);

    private final AbstractBrokerMessageHandler broker;
    private final UserDestinationMessageHandler userHandler;
    private final SharedUserRegistry registry;
    private final StompSubjects subjects;
    private final InstanceLink link;
    private final AtomicBoolean hasWarnedOfAcks = new AtomicBoolean();

    MessageForwarder(
            AbstractBrokerMessageHandler broker,
            UserDestinationMessageHandler userHandler,
            SharedUserRegistry registry,
            StompSubjects subjects,
            InstanceLink link) {
        this.broker = broker;
        this.userHandler = userHandler;
        this.registry = registry;
        this.subjects = subjects;
        this.link = link;
    }

    void interceptChannels() {
        ((InterceptableChannel) broker.getClientInboundChannel()).addInterceptor(this);
        ((InterceptableChannel) broker.getBrokerChannel()).addInterceptor(this);
    }

    @Override
    public @Nullable Message<?> beforeHandle(Message<?> message, MessageChannel channel, MessageHandler handler) {
        SimpMessageType type = SimpMessageHeaderAccessor.getMessageType(message.getHeaders());
        String destination = SimpMessageHeaderAccessor.getDestination(message.getHeaders());
        if (type == SimpMessageType.SUBSCRIBE) {
            warnOfAcks(message);
        }
        if (type != SimpMessageType.MESSAGE || destination == null || isResolved(message, channel)) {
            return message;
        }
        if (handler == userHandler) {
            return beforeUserHandler(message, destination);
        }
        if (handler == broker && isBrokerDestination(destination)) {
            forward(StompSubjects.Kind.BROKER, destination, message, null);
        }
        return message;
    }

    /** Whether it is the copy of a user's message for one session of this instance. A browser may set the header, but not on this channel. */
    private boolean isResolved(Message<?> message, MessageChannel channel) {
        return channel == broker.getBrokerChannel()
                && nativeHeader(SimpMessageHeaderAccessor.ORIGINAL_DESTINATION, message) != null;
    }

    private boolean isBrokerDestination(String destination) {
        Collection<String> prefixes = broker.getDestinationPrefixes();
        return prefixes.isEmpty() || prefixes.stream().anyMatch(destination::startsWith);
    }

    private @Nullable Message<?> beforeUserHandler(Message<?> message, String destination) {
        UserDestinationResult result = userHandler.getUserDestinationResolver().resolveDestination(message);
        if (result == null) {
            return message;
        }
        String session = SimpMessageHeaderAccessor.getSessionId(message.getHeaders());
        if (session == null || !isOnlyFor(session, result.getUser())) {
            forward(StompSubjects.Kind.USER, destination, message, null);
            return message;
        }
        if (registry.isLocal(session)) {
            return message;
        }
        forward(StompSubjects.Kind.USER, destination, message, session);
        return null; // not finding the session here, Spring would send to the user's other sessions
    }

    /** Spring's rule: a message names one session if that stands in place of the user, or is one of the user's. */
    private boolean isOnlyFor(String session, @Nullable String userName) {
        if (userName == null) {
            return true;
        }
        SimpUser user = registry.getUser(userName);
        return user != null && user.getSession(session) != null;
    }

    private void forward(StompSubjects.Kind kind, String destination, Message<?> message, @Nullable String session) {
        // Spring sends no other payload to a browser.
        if (message.getPayload() instanceof byte[] payload) {
            link.send(subjects.of(kind, destination), Envelope.write(message, payload, session));
        }
    }

    /** Delivers another instance's message to the subscribers here. */
    void deliverToSubscribers(byte[] envelope) {
        broker.handleMessage(Envelope.read(envelope));
    }

    /** Delivers another instance's message to the sessions that its user has here. */
    void deliverToUser(byte[] envelope) {
        Message<byte[]> message = Envelope.read(envelope);
        String session = SimpMessageHeaderAccessor.getSessionId(message.getHeaders());
        if (session == null || registry.isLocal(session)) {
            userHandler.handleMessage(message);
        }
    }

    private void warnOfAcks(Message<?> subscription) {
        String mode = nativeHeader(StompHeaderAccessor.STOMP_ACK_HEADER, subscription);
        if (mode != null && !mode.equals("auto") && hasWarnedOfAcks.compareAndSet(false, true)) {
            log.warn(
                    "A STOMP client subscribes with acknowledgements. Spring's simple broker ignores them, also with NATS:"
                            + " no message is delivered again. Use ack:auto, and a JetStream consumer for what must not be missed");
        }
    }

    private static @Nullable String nativeHeader(String name, Message<?> message) {
        return NativeMessageHeaderAccessor.getFirstNativeHeader(name, message.getHeaders());
    }
}
