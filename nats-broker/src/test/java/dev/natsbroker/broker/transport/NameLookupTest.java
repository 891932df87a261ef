package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only name servers that are configured may be asked. */
class NameLookupTest {
    private static final List<InetAddress> OF_SYSTEM = List.of(InetAddress.getLoopbackAddress());

    /** The flags of a response with NXDOMAIN. */
    private static final short NO_SUCH_NAME = (short) 0x8583;

    private final EventLoops loops = new EventLoops("lookup-test", 1, false, BrokerClock.system(), new Random(1));
    private final List<String> askedOfSystem = new CopyOnWriteArrayList<>();

    @TempDir
    private Path etc;

    @AfterEach
    void stop() {
        loops.close();
    }

    private CompletableFuture<List<InetAddress>> lookUp(String host) {
        NameLookup lookup = new NameLookup(loops, etc, name -> {
            assertThat(Thread.currentThread().getName()).isEqualTo("nats-lookup");
            askedOfSystem.add(name);
            if (name.startsWith("unknown")) {
                throw new CompletionException(new UnknownHostException("not in the system either"));
            }
            return OF_SYSTEM;
        });
        return lookup.addressesOf(host, loops.contexts().get(0));
    }

    /** The name is in the hosts file, so that a faulty lookup sends nothing either. */
    @Test
    void shouldLeaveANameToTheSystemWithoutAResolvConf() {
        assertThat(lookUp("localhost")).succeedsWithin(Await.LIMIT).isEqualTo(OF_SYSTEM);
        assertThat(askedOfSystem).containsExactly("localhost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# nameserver 127.0.0.1\n", "search svc.test\noptions ndots:5\n", "nameserver\n"})
    void shouldLeaveANameToTheSystemIfResolvConfNamesNoServer(String text) throws IOException {
        Files.writeString(etc.resolve("resolv.conf"), text);

        assertThat(lookUp("localhost")).succeedsWithin(Await.LIMIT).isEqualTo(OF_SYSTEM);
        assertThat(askedOfSystem).containsExactly("localhost");
    }

    @Test
    void shouldAskTheServerThatResolvConfNames() throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout(Await.LIMIT_MILLIS);
            Files.writeString(etc.resolve("resolv.conf"), "nameserver 127.0.0.1." + server.getLocalPort() + '\n');

            CompletableFuture<List<InetAddress>> addresses = lookUp("route.test.");

            DatagramPacket query = new DatagramPacket(new byte[512], 512);
            server.receive(query);
            assertThat(new String(query.getData(), StandardCharsets.ISO_8859_1)).contains("route");
            assertThat(addresses).isNotDone();
            assertThat(askedOfSystem).isEmpty();
        }
    }

    @Test
    void shouldAskTheSystemForANameThatTheServerDoesNotKnow() throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            Files.writeString(etc.resolve("resolv.conf"), "nameserver 127.0.0.1." + server.getLocalPort() + '\n');
            new Thread(() -> denyAllNames(server)).start();

            assertThat(lookUp("laptop.test.")).succeedsWithin(Await.LIMIT).isEqualTo(OF_SYSTEM);
            assertThat(lookUp("unknown.test."))
                    .failsWithin(Await.LIMIT)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(UnknownHostException.class)
                    .withMessageContaining("unknown.test");
        }
    }

    private static void denyAllNames(DatagramSocket server) {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                server.receive(packet);
                ByteBuffer.wrap(packet.getData()).putShort(2, NO_SUCH_NAME);
                server.send(packet);
            }
        } catch (IOException e) {
            // the test has closed it
        }
    }
}
