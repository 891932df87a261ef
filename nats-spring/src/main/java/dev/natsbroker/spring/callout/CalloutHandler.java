package dev.natsbroker.spring.callout;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.AsyncResults;
import dev.natsbroker.spring.listener.ExpiringRequests;
import dev.natsbroker.spring.listener.ListenerExecutionException;
import dev.natsbroker.spring.listener.ListenerHandler;
import dev.natsbroker.spring.listener.ListenerTimeoutException;
import dev.natsbroker.spring.listener.NatsListenerErrorHandler;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import dev.natsbroker.spring.listener.method.ListenerMessage;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.messaging.Message;

/** Passes a server's authorization request to the callout method and returns the signed response. Thread-safe. */
final class CalloutHandler implements ListenerHandler, NatsListenerErrorHandler, ExpiringRequests {
    private static final Logger log = OneLineLogger.of(CalloutHandler.class);

    /** Header that carries the public curve key of a server that encrypts its request. */
    private static final String XKEY_HEADER = "Nats-Server-Xkey";

    private final String id;
    private final ListenerMethod method;
    private final CalloutIssuer issuer;
    private final RequestReader reader;
    private final AtomicBoolean warned = new AtomicBoolean();

    CalloutHandler(String id, ListenerMethod method, CalloutIssuer issuer) {
        this.id = id;
        this.method = method;
        this.issuer = issuer;
        this.reader = new RequestReader(issuer.clock());
    }

    @Override
    public @Nullable Object handle(ListenerMessage message) throws Exception {
        AuthRequest request = read(message);
        warnOfAnotherIssuer(request);
        Object result = AsyncResults.adapt(method.invoke(message, request));
        if (!(result instanceof CompletionStage<?> stage)) {
            return answer(message, request, result);
        }
        CompletableFuture<byte[]> answer =
                stage.thenApply(decision -> answer(message, request, decision)).toCompletableFuture();
        answer.whenComplete((value, failure) -> {
            if (answer.isCancelled()) {
                AsyncResults.cancel(stage);
            }
        });
        return answer;
    }

    /** {@inheritDoc} The signature is not verified, which would cost an overloaded service most: a forger decides only about its own request. */
    @Override
    public Duration patienceOf(io.nats.client.Message request) {
        try {
            return RequestReader.patienceIn(
                    SignedToken.readUnverified(issuer.open(request.getData(), xkeyOf(request))));
        } catch (RuntimeException unreadable) {
            return PATIENCE_MIN; // it would get no response anyway
        }
    }

    /** Rejects the client immediately instead of letting the server time out. */
    @Override
    public Object handleError(Message<?> message, ListenerExecutionException failure) {
        if (failure.getFailure() instanceof InvalidMessageException || !(message instanceof ListenerMessage received)) {
            throw failure; // no valid request to respond to
        }
        AuthRequest request = read(received);
        boolean late = failure.getFailure() instanceof ListenerTimeoutException;
        if (late) {
            log.warn("{}; {} is rejected", failure.getFailure().getMessage(), client(request));
        } else {
            log.error("Auth callout '{}' failed; {} is rejected", id, client(request), failure);
        }
        return answer(
                received,
                request,
                AuthDecision.refuse(late ? "the service took too long" : "the service failed, see its log"));
    }

    /** This misconfiguration is common and hard to spot: the service responds, but the server rejects every client. */
    private void warnOfAnotherIssuer(AuthRequest request) {
        String expected = request.issuer();
        if (!issuer.getPublicKey().equals(expected) && !warned.getAndSet(true)) {
            log.warn(
                    "Auth callout '{}' signs its responses as {}, but server {} expects {}, and will reject every client: set"
                            + " nats.auth-callout.issuer-seed to the seed of that key, or the server's auth_callout issuer to {}",
                    id,
                    issuer.getPublicKey(),
                    request.server().name(),
                    expected,
                    issuer.getPublicKey());
        }
    }

    private AuthRequest read(ListenerMessage message) {
        return reader.read(SignedToken.read(issuer.open((byte[]) message.getPayload(), xkeyOf(message))));
    }

    private static @Nullable String xkeyOf(ListenerMessage message) {
        return xkeyOf(message.getNativeMessage());
    }

    private static @Nullable String xkeyOf(io.nats.client.@Nullable Message received) {
        return received == null || !received.hasHeaders()
                ? null
                : received.getHeaders().getFirst(XKEY_HEADER);
    }

    private byte[] answer(ListenerMessage message, AuthRequest request, @Nullable Object decision) {
        if (!(decision instanceof AuthDecision decided)) {
            throw new IllegalStateException(method.getShortLogMessage() + " returned "
                    + (decision == null ? "null" : decision.getClass().getName()) + "; it must return an "
                    + AuthDecision.class.getName());
        }
        if (decided instanceof AuthDecision.Refusal refusal) {
            log.debug("Auth callout '{}' rejects {}: {}", id, client(request), refusal.reason());
        }
        return issuer.seal(issuer.answer(request, decided).getBytes(StandardCharsets.US_ASCII), xkeyOf(message));
    }

    /** Omits the names supplied by the client, which may contain anything. */
    private static String client(AuthRequest request) {
        return "client " + request.client().id() + " of server "
                + request.server().id() + ", from " + request.client().host() + ",";
    }
}
