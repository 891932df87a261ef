package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.RevocationWatcher;
import dev.natsbroker.broker.link.TlsCandidate;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The handshakes of routes and gateways, with each form of a host. */
@Tag("full")
@WithEachTlsProvider
class ExpectedServerTest {
    private static final String UNDECIDED = "undecided";
    private static final String ACCEPTED = "accepted";

    @AutoClose
    private final TestAuthority authority = new TestAuthority();

    private final List<String> requested = new ArrayList<>();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "nats, , nats, nats",
        "nats_1, , nats_1, ",
        "NATS_1.shop., , *.shop, ",
        "hub.1ns, , hub.1ns, hub.1ns",
        "hub.test., , hub.test, hub.test",
        "::1, , ::1, ",
        "10.0.0.1, hub.test., hub.test, hub.test",
        "10.0.0.1, hub.test, 10.0.0.1, hub.test",
        "::1, nats_1, nats_1, ",
        "::1, nats_1, ::1, "
    })
    void shouldAcceptTheRightCertificate(String host, String configured, String certified, String sni) {
        assertThat(handshake(expected(host, configured), own(), authority.named(folder, certified)))
                .isEqualTo(ACCEPTED);
        assertThat(requested).isEqualTo(sni == null ? List.of() : List.of(sni));
    }

    @ParameterizedTest
    @CsvSource({"nats,", "nats_1,", "hub.1ns,", "hub.test.,", "::1,", "10.0.0.1,hub.test", "10.0.0.1,nats_1"})
    void shouldRejectEveryOtherCertificate(String host, String configured) {
        ExpectedServer server = expected(host, configured);
        String right = server.name() == null ? server.host() : server.name();
        try (TestAuthority unknown = new TestAuthority()) {
            assertThat(handshake(server, own(), authority.named(folder, "other_1", "*.example", "10.0.0.2")))
                    .contains("failed to verify certificate");
            assertThat(handshake(server, own(), authority.namedUntil(folder, "20250201000000Z", right)))
                    .contains("certificate has expired");
            assertThat(handshake(server, own(), unknown.named(folder, right))).contains("failed to verify certificate");
        }
    }

    @Test
    void shouldNameBothSidesOfAMismatch() {
        assertThat(handshake(ExpectedServer.at("nats_1"), own(), authority.named(folder, "nats_2", "10.0.0.2")))
                .contains("x509: certificate is valid for \"nats_2, 10.0.0.2\", not nats_1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats", "nats_1"})
    void shouldAcceptAnyNameIfTheCheckIsOff(String host) {
        assertThat(handshake(ExpectedServer.at(host), own().insecure(true), authority.named(folder, "other")))
                .isEqualTo(ACCEPTED);
    }

    private static ExpectedServer expected(String host, String configured) {
        return ExpectedServer.at(host, configured == null ? List.of() : List.of(ServerUrl.parse(configured)));
    }

    private TlsOptions.Builder own() {
        return authority.named(folder, "dialer");
    }

    /** Returns {@link #ACCEPTED}, or the dialer's reason. */
    private String handshake(ExpectedServer server, TlsOptions.Builder dialing, TlsOptions.Builder accepting) {
        TlsOptions other = accepting.build();
        SslHandler handler =
                TlsContexts.jdkServer(other, TlsCredentials.load(other)).newHandler(ByteBufAllocator.DEFAULT);
        Outcome outcome = new Outcome();
        EmbeddedChannel inbound = new EmbeddedChannel(handler, new Outcome());
        EmbeddedChannel outbound = new EmbeddedChannel(outcome);
        new PeerTls(dialing.verify(true).build(), BrokerClock.system(), new Slf4jLog())
                .connect(outbound, server, 1, outcome);
        for (int flight = 0; flight < 3 && outcome.mayGoOn(); flight++) {
            pass(outbound, inbound);
            pass(inbound, outbound);
        }
        if (handler.handshakeFuture().isSuccess()) {
            ((ExtendedSSLSession) handler.engine().getSession())
                    .getRequestedServerNames()
                    .forEach(name -> requested.add(((SNIHostName) name).getAsciiName()));
        }
        String result = outcome.text;
        inbound.finishAndReleaseAll();
        outbound.finishAndReleaseAll();
        return result;
    }

    private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    private static final class Outcome extends ChannelInboundHandlerAdapter implements TlsCandidate {
        private String text = UNDECIDED;

        boolean mayGoOn() {
            return text.equals(UNDECIDED) || text.equals(ACCEPTED);
        }

        @Override
        public void tlsEstablished(TlsInfo info) {
            text = ACCEPTED;
        }

        @Override
        public void tlsFailed(String problem, boolean probe) {
            text = problem;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // tlsFailed has the reason
        }

        @Override
        public boolean openBeforeTls(boolean withInfo) {
            return true;
        }

        @Override
        public void releaseInfo() {}

        @Override
        public void stayPlain() {}

        @Override
        public void throttled() {}

        @Override
        public void flush() {}

        @Override
        public RevocationWatcher revocations() {
            throw new UnsupportedOperationException("only a listener asks");
        }
    }
}
