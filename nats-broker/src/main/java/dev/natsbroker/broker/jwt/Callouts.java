package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.AuthResult.Rejection;
import dev.natsbroker.broker.auth.CalloutSubjects;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.config.BrokerOptions;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends auth callout requests and parses the responses. The caller decides whether the service is authorized to grant the result. Immutable.
 *
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-26.md">ADR-26</a>
 */
final class Callouts {
    private static final byte[] NO_HEADERS = {};

    /** The prefix of every JWT: the encoded first characters of a JSON object. Any other response is encrypted. */
    private static final String TOKEN_PREFIX = "eyJ";

    /**
     * An auth callout service.
     *
     * @param account the account in which it subscribes
     * @param issuer the key that is the subject of requests
     * @param xkey its public curve key; null if it gets requests in plaintext
     */
    record Service(String account, String issuer, @Nullable String xkey) {}

    /**
     * A response that accepts the client. It is about this client and for this server, and has not expired.
     *
     * @param envelope what the service has signed
     * @param user the user that the client becomes
     * @param text the JWT of that user
     * @param isSealed whether only the owner of the service's curve key can have sent it
     */
    record Answer(Token envelope, Token user, String text, boolean isSealed) {
        /** The user name from the service, or else the one that the peer has sent. */
        @Nullable
        String nameOr(Credentials credentials) {
            return user.name().isEmpty() ? credentials.displayName() : user.name();
        }
    }

    /** The service has responded with an error. */
    private static final class ServiceError extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ServiceError(String error) {
            super(error);
        }
    }

    private final CalloutServer server;
    private final BrokerOptions options;
    private final TokenSigner signer;
    private final AllowedAlgorithms algorithms;

    Callouts(CalloutServer server, BrokerOptions options) {
        this.server = server;
        this.options = options;
        this.signer = new TokenSigner(server.key());
        this.algorithms = AllowedAlgorithms.of(options);
    }

    /**
     * Sends the auth callout request for a client.
     *
     * @param entry the user whose JWT it has presented; null outside of operator mode
     * @param slow signs the request and verifies the response
     * @param accept decides whether the response is valid, or throws {@link InvalidTokenException}
     */
    CompletionStage<AuthResult> ask(
            Service service,
            Credentials credentials,
            @Nullable UserIdentity entry,
            Executor slow,
            Function<Answer, CompletionStage<AuthResult>> accept) {

        String user = NKey.randomPublicKey(NKey.Type.USER, server.random());
        return CompletableFuture.supplyAsync(() -> request(service, user, credentials, entry), slow)
                .thenCompose(request ->
                        server.requests().ask(service.account(), CalloutSubjects.REQUESTS, headers(service), request))
                .thenComposeAsync(
                        answer -> {
                            if (answer.isEmpty()) {
                                return rejected(service, entry, Rejection.CALLOUT_ABSENT, "", "no answer");
                            }
                            try {
                                return accept.apply(read(service, user, answer.get()))
                                        .thenApply(result -> namingCallout(service, entry, result));
                            } catch (ServiceError e) {
                                return rejected(
                                        service,
                                        entry,
                                        Rejection.CREDENTIALS,
                                        "Auth callout service returned an error: ",
                                        e.getMessage());
                            } catch (InvalidTokenException e) {
                                return rejected(
                                        service, entry, e.rejectionOr(Rejection.CALLOUT_FAILED), "", e.getMessage());
                            }
                        },
                        slow);
    }

    private static AuthResult namingCallout(Service service, @Nullable UserIdentity entry, AuthResult result) {
        return result instanceof AuthResult.Accepted accepted
                ? new AuthResult.Accepted(accepted.identity(), new AuthResult.ByCallout(service.account(), "", entry))
                : result;
    }

    /** @param eventPrefix what nats-server puts before the reason in the event */
    private static CompletionStage<AuthResult> rejected(
            Service service,
            @Nullable UserIdentity entry,
            Rejection rejection,
            String eventPrefix,
            @Nullable String why) {
        return CompletableFuture.completedFuture(new AuthResult.Rejected(
                "authentication error - auth callout: " + why,
                rejection,
                new AuthResult.ByCallout(service.account(), eventPrefix + why, entry)));
    }

    private byte[] request(Service service, String user, Credentials credentials, @Nullable UserIdentity entry) {
        long now = server.clock().now().getEpochSecond();
        LoginRequest request = new LoginRequest(
                service.issuer(),
                user,
                credentials,
                entry,
                new LoginRequest.ServerDescription(
                        server.name(),
                        options.listen().host(),
                        server.key().publicKey(),
                        server.version(),
                        server.cluster().get(),
                        options.identity().tags(),
                        service.xkey() == null ? null : server.xkey().publicKey()),
                now,
                now + Math.max(1, options.authTimeout().toSeconds()));
        byte[] token = signer.sign(request.claims()).getBytes(StandardCharsets.UTF_8);
        String xkey = service.xkey();
        return xkey == null ? token : server.xkey().seal(token, xkey);
    }

    private byte[] headers(Service service) {
        return service.xkey() == null
                ? NO_HEADERS
                : ("NATS/1.0\r\nNats-Server-Xkey: " + server.xkey().publicKey() + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
    }

    private Answer read(Service service, String user, byte[] answer) {
        if (answer.length == 0) {
            throw new InvalidTokenException("no answer");
        }
        String text = new String(answer, StandardCharsets.UTF_8);
        String xkey = service.xkey();
        boolean isSealed = xkey != null && !text.startsWith(TOKEN_PREFIX);
        if (xkey != null && isSealed) {
            byte[] opened = server.xkey().open(answer, xkey);
            if (opened == null) {
                throw new InvalidTokenException(
                        "the response is not encrypted with the service's xkey for this server");
            }
            text = new String(opened, StandardCharsets.UTF_8);
        }
        Token envelope = algorithms.require(Token.read(text, Token.Kind.AUTHORIZATION_RESPONSE));
        requireAbout(user, envelope);
        if (!envelope.audience().equals(server.key().publicKey())) {
            throw new InvalidTokenException("the response is for another server");
        }
        String error = envelope.nats().path("error").asString("");
        if (!error.isEmpty()) {
            throw new ServiceError(error);
        }
        String granted = envelope.nats().path("jwt").asString("");
        Token grantedUser = algorithms.require(Token.read(granted, Token.Kind.USER));
        requireAbout(user, grantedUser);
        return new Answer(envelope, grantedUser, granted, isSealed);
    }

    /** The key was generated for this login, so a response for another login cannot be replayed. */
    private void requireAbout(String user, Token token) {
        if (!token.subject().equals(user)) {
            throw new InvalidTokenException("the response is for another user");
        }
        if (!token.isValidAt(server.clock().now().getEpochSecond())) {
            throw new InvalidTokenException("the response has expired, or is not valid yet");
        }
    }
}
