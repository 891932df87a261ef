package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.transport.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The dialer when a connection ends. */
class DialerTest {
    private final ManualClock clock = new ManualClock(Instant.EPOCH);

    @AutoClose
    private final EventLoops loops = new EventLoops("dialer-test", 1, false, clock, new Random(1));

    @AutoClose
    private final ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicReference<Dialer> dialer = new AtomicReference<>();

    DialerTest() throws IOException {}

    /** Its connections count as ended while they are taken over. */
    private final class ShortLived implements Dialer.Target {
        @Override
        public String host() {
            return "127.0.0.1";
        }

        @Override
        public int port() {
            return other.getLocalPort();
        }

        @Override
        public boolean isConnected() {
            return false;
        }

        @Override
        public void connected(PeerSocket socket) {
            connections.incrementAndGet();
            dialer.get().restart();
        }

        @Override
        public boolean failed(int attempts, String why) {
            return true;
        }
    }

    @Test
    void shouldConnectAgainWhenAConnectionEndsAtOnce() {
        LoopContext loop = loops.contexts().get(0);
        dialer.set(new Dialer(loop, loop, loops, new Random(1), 1_000_000_000, false, new ShortLived()));

        loop.run(() -> dialer.get().start(0));

        Await.until("a third connection", () -> {
            clock.advance(Duration.ofMillis(100));
            return connections.get() >= 3;
        });
    }
}
