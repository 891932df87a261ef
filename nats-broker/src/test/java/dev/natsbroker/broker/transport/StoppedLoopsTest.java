package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application may start and stop many brokers. */
@Tag("full")
class StoppedLoopsTest {

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void shouldLeaveNoLoopOnTheHeapAfterDialing(String host) throws IOException {
        WeakReference<?> loop = dialAndStop(host);

        Await.until("the loop is collected", () -> {
            System.gc();
            return loop.get() == null;
        });
    }

    private static WeakReference<?> dialAndStop(String host) throws IOException {
        try (ServerSocket hub = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            hub.setSoTimeout(Await.LIMIT_MILLIS);
            String conf = "leafnodes { remotes: [{ url: 'nats://%s:%d' }] }".formatted(host, hub.getLocalPort());
            BrokerOptions base =
                    BrokerOptions.builder().host("127.0.0.1").port(0).build();
            try (NatsBroker broker = NatsBroker.builder()
                            .options(ConfigLoader.ofProcess(MappingCheck.NONE)
                                    .loadText(conf, base)
                                    .options())
                            .start();
                    RawClient dialed = RawClient.of(hub.accept())) {
                dialed.shutdownOutput();
                dialed.drainUntilClosed(); // so the broker has served the socket
                return new WeakReference<>(broker.view().loops().get(0).eventLoop());
            }
        }
    }
}
