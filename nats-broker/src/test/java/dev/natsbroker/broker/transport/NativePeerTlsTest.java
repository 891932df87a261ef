package dev.natsbroker.broker.transport;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.Slf4jLog;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Handshakes of BoringSSL on both sides. */
@EnabledIf("io.netty.handler.ssl.OpenSsl#isAvailable")
class NativePeerTlsTest {
    private static final ByteBufAllocator BUFFERS = ByteBufAllocator.DEFAULT;

    private final NativePeerTls member = requireNonNull(tlsOf("peer"));

    private static @Nullable NativePeerTls tlsOf(String name) {
        TlsOptions options = TlsFiles.server(name)
                .verify(true)
                .caFile(TlsFiles.path("peer-ca.pem"))
                .build();
        return NativePeerTls.of(options, TlsCredentials.load(options), new Slf4jLog());
    }

    /** Returns the text of the first failure, or null. */
    private static @Nullable String handshake(NativePeerTls dialing, String host, NativePeerTls accepting) {
        SslHandler server = requireNonNull(accepting.accepting(BUFFERS));
        EmbeddedChannel inbound = new EmbeddedChannel(server);
        EmbeddedChannel outbound = new EmbeddedChannel(requireNonNull(dialing.connecting(BUFFERS, host, 1)));
        try {
            for (int flight = 0; flight < 3; flight++) {
                pass(outbound, inbound);
                pass(inbound, outbound);
            }
            assertThat(server.handshakeFuture().isSuccess()).isTrue();
            return null;
        } catch (DecoderException e) {
            return TlsGate.text(e);
        } finally {
            inbound.finishAndReleaseAll();
            outbound.finishAndReleaseAll();
        }
    }

    private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    @Test
    void shouldConnectMembersAlsoAfterAConnectionThatHasBrokenOff() {
        new EmbeddedChannel(requireNonNull(member.connecting(BUFFERS, "localhost", 1))).finishAndReleaseAll();

        assertThat(handshake(member, "localhost", member)).isNull();
        assertThat(handshake(member, "127.0.0.1", member)).isNull();
    }

    @Test
    void shouldRejectTheCertificateOfAnotherHost() {
        assertThat(handshake(member, "other.invalid", member)).contains("other.invalid");
    }

    @Test
    void shouldRejectAStrangerThatDialsAndLeaveTheNextAttemptToTheJdk() {
        assertThat(handshake(requireNonNull(tlsOf("stranger")), "localhost", member))
                .contains("CN=");
        assertThat(member.accepting(BUFFERS)).isNull();
    }

    @Test
    void shouldRejectAStrangerThatAccepts() {
        assertThat(handshake(member, "localhost", requireNonNull(tlsOf("server-rsa"))))
                .contains("CN=");
    }

    @Test
    void shouldLeaveKeysToTheJdkThatPeersCouldNotVerify() {
        assertThat(tlsOf("peer-ed25519")).isNull();
        assertThat(tlsOf("peer-p521")).isNull();
    }
}
