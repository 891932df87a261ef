package dev.natsbroker.spring.callout;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.LogCapture;
import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;

@Tag("full")
class AuthCalloutTest {
    @RegisterExtension
    static final CalloutFixture nats = new CalloutFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    static class Directory {
        final List<AuthRequest> requests = new CopyOnWriteArrayList<>();

        @AuthCallout
        AuthDecision decide(AuthRequest request) {
            requests.add(request);
            return "secret".equals(request.credentials().password())
                    ? AuthorizedUser.in("APP")
                            .named(request.credentials().username())
                            .allowPublish("orders.>")
                            .allowSubscribe("orders.>", "_INBOX.>")
                            .until(request.expires().plus(Duration.ofHours(2)))
                    : AuthDecision.refuse("wrong password");
        }
    }

    @Test
    void shouldLetClientsInAsTheMethodSays() throws Exception {
        // given
        nats.run(Directory.class);
        Connection alice = nats.connect("alice", "secret");
        Connection bob = nats.connect("bob", "secret");
        Subscription orders = alice.subscribe("orders.*");
        alice.flush(LIMIT);

        // when
        bob.publish("other", new byte[0]);
        bob.publish("orders.new", new byte[] {42});

        // then
        assertThat(orders.nextMessage(LIMIT).getData()).containsExactly(42);
        bob.flush(LIMIT);
        assertThat(bob.getLastError()).containsIgnoringCase("permissions violation for publish to \"other\"");
    }

    @Test
    void shouldTellWhoAsksForWhom() throws Exception {
        Directory directory = nats.run(Directory.class).getBean(Directory.class);

        nats.connect(nats.options().userInfo("alice", "secret").connectionName("till 7"));

        AuthRequest request = directory.requests.get(0);
        assertThat(request.server().name()).isEqualTo("tested");
        assertThat(request.server().id()).startsWith("N");
        assertThat(request.client().host()).isEqualTo("127.0.0.1");
        assertThat(request.client().name()).isEqualTo("till 7");
        assertThat(request.client().language()).isEqualTo("java");
        assertThat(request.credentials().username()).isEqualTo("alice");
        assertThat(request.expires()).isAfter(nats.clock().now());
        assertThat(request.tls()).isNull();
        assertThat(request.toString()).contains("alice").doesNotContain("secret");
    }

    @Test
    void shouldTurnAwayWhomTheMethodRefuses() throws Exception {
        nats.run(Directory.class);

        assertThat(nats.answerTo("alice", "guessed")).isEqualTo("-ERR 'Authorization Violation'");
    }

    @Test
    void shouldEndConnectionsWhenTheUserExpires() throws Exception {
        // given
        Directory directory = nats.run(Directory.class).getBean(Directory.class);
        Connection alice =
                nats.connect(nats.options().userInfo("alice", "secret").maxReconnects(-1));

        // when
        nats.clock().advance(Duration.ofHours(3));

        // then
        await().until(() -> alice.getStatistics().getReconnects() > 0);
        assertThat(directory.requests).hasSizeGreaterThan(1);
    }

    static class LongExpired {
        @AuthCallout
        AuthDecision decide(AuthRequest request) {
            return AuthorizedUser.in("APP").until(Instant.EPOCH);
        }
    }

    @Test
    void shouldNotTakeTheStartOfTheEpochForNoExpiry() throws Exception {
        nats.run(LongExpired.class);

        assertThat(nats.answerTo("alice", "secret")).isEqualTo("-ERR 'Authorization Violation'");
    }

    static class Later {
        @AuthCallout(concurrency = "2")
        Mono<AuthDecision> decide(AuthRequest request) {
            return Mono.fromFuture(CompletableFuture.supplyAsync(() -> AuthorizedUser.in("APP")));
        }
    }

    @Test
    void shouldWaitForDecisionsThatComeLater() throws Exception {
        nats.run(Later.class);

        assertThat(nats.connect("alice", "").getStatus()).isEqualTo(Connection.Status.CONNECTED);
    }

    static class Broken {
        final CountDownLatch never = new CountDownLatch(1);

        @AuthCallout(timeout = "50ms")
        @Nullable
        AuthDecision decide(AuthRequest request) throws InterruptedException {
            switch (String.valueOf(request.credentials().username())) {
                case "throws" -> throw new IllegalStateException("the directory is away");
                case "waits" -> never.await();
                case "account" -> AuthorizedUser.in(" ");
                default -> {}
            }
            return null;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"throws", "waits", "account", "null"})
    void shouldTurnClientsAwayAtOnceWhenTheMethodFails(String how) throws Exception {
        nats.run(Broken.class);

        // The server's time stands still, so that only an answer ends this.
        assertThat(nats.answerTo(how, "secret")).isEqualTo("-ERR 'Authorization Violation'");

        assertThat(log.lines())
                .anyMatch(line -> line.contains("is rejected"))
                .noneMatch(line -> line.contains("secret"));
    }

    @Test
    void shouldShareRequestsAmongInstances() throws Exception {
        // given
        Directory one = nats.run(Directory.class).getBean(Directory.class);
        Directory other = nats.run(Directory.class).getBean(Directory.class);

        // when
        for (int i = 0; i < 20; i++) {
            nats.connect("alice", "secret");
        }

        // then
        assertThat(one.requests.size() + other.requests.size()).isEqualTo(20);
    }

    static class Keys {
        final List<@Nullable String> proven = new CopyOnWriteArrayList<>();

        @AuthCallout
        AuthDecision decide(AuthRequest request) {
            proven.add(request.credentials().provenNkey());
            return AuthorizedUser.in("APP");
        }
    }

    @Test
    void shouldCheckTheSignatureOfNkeys() throws Exception {
        // given
        Keys keys = nats.run(Keys.class).getBean(Keys.class);
        NKey key = NKey.createUser(new SecureRandom());
        NKey other = NKey.createUser(new SecureRandom());

        // when
        nats.connect(nats.options().authHandler(new Signing(key, key)));
        nats.connect(nats.options().authHandler(new Signing(key, other)));

        // then
        assertThat(keys.proven).containsExactly(String.valueOf(key.getPublicKey()), null);
    }

    private record Signing(NKey named, NKey signer) implements AuthHandler {
        @Override
        public byte[] sign(byte[] nonce) {
            try {
                return signer.sign(nonce);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public char[] getID() {
            try {
                return named.getPublicKey();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public char @Nullable [] getJWT() {
            return null;
        }
    }

    static class NoDecision {
        @AuthCallout
        void decide(AuthRequest request) {}
    }

    static class TwoDecide {
        @AuthCallout
        AuthDecision one(AuthRequest request) {
            return AuthDecision.refuse("one");
        }

        @AuthCallout
        AuthDecision two(AuthRequest request) {
            return AuthDecision.refuse("two");
        }
    }

    @Test
    void shouldSayWhatIsWrongWithAService() {
        assertThatThrownBy(() -> nats.run(NoDecision.class)).hasMessageContaining("must return");
        assertThatThrownBy(() -> nats.run(TwoDecide.class)).hasMessageContaining("is already the auth callout");
        assertThatThrownBy(() -> nats.run(Directory.class, SecondIssuer.class))
                .hasMessageContaining("nats.auth-callout.issuer-seed");
        assertThatThrownBy(() -> CalloutIssuer.ofSeed("SUsecret"))
                .hasMessageContaining("SA")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> AuthorizedUser.in("APP").allowPublish("a b")).hasMessageContaining("'a b'");
    }

    static class SecondIssuer {
        @Bean
        CalloutIssuer second() {
            return CalloutFixture.ISSUER;
        }
    }

    static class SignedByAnother {
        @Bean
        CalloutIssuer other() throws Exception {
            return CalloutIssuer.ofSeed(
                    String.valueOf(NKey.createAccount(new SecureRandom()).getSeed()));
        }

        @AuthCallout(issuer = "other")
        AuthDecision decide(AuthRequest request) {
            return AuthorizedUser.in("APP");
        }
    }

    @Test
    void shouldSayOnceThatTheServerExpectsAnotherIssuer() throws Exception {
        nats.run(SignedByAnother.class);

        for (int i = 0; i < 2; i++) {
            assertThat(nats.answerTo("alice", "secret")).isEqualTo("-ERR 'Authorization Violation'");
        }

        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("expects " + CalloutFixture.ISSUER.getPublicKey(), "nats.auth-callout.issuer-seed");
    }

    @Test
    void shouldNotAnswerWhatNoServerHasSigned() throws Exception {
        // given
        Directory directory = nats.run(Directory.class).getBean(Directory.class);
        String[] forged = ForgedRequests.all();

        for (String request : forged) {
            // when
            byte[] answer = nats.forge(new Headers(), request.getBytes());

            // then
            assertThat(answer).as(request).isEmpty();
        }
        assertThat(directory.requests).isEmpty();
        assertThat(log.lines())
                .filteredOn(line -> line.contains("invalid authorization request"))
                .hasSize(forged.length);
    }
}
