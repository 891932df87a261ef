package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.EventLoops;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PeerPortTest {
    @AutoClose
    private final EventLoops loops = new EventLoops("test", 1, true, BrokerClock.system(), new Random(1));

    @Test
    void shouldServeAServerThatConnectedBeforeTheStart() throws Exception {
        List<Integer> served = new CopyOnWriteArrayList<>();
        try (PeerPort port = PeerPort.open("127.0.0.1", -1, loops, AcceptGuard.ofServers(new Slf4jLog()));
                Socket early =
                        new Socket(port.address().getAddress(), port.address().getPort())) {
            for (int i = 0; i < 3; i++) { // the loop notices the socket
                CompletableFuture.runAsync(() -> {}, loops.contexts().get(0)::executeNext)
                        .get();
            }

            port.accept(socket -> served.add(socket.address().getPort()));

            Await.until("the early socket", () -> served.contains(early.getLocalPort()));
        }
    }
}
