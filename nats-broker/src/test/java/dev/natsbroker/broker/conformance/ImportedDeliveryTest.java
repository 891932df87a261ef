package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A push consumer that delivers to a subject which another account imports as a stream, as with nats-server 2.15.1. */
class ImportedDeliveryTest {
    @Test
    void shouldShowTheSubjectThatAMessageWasStoredUnder(@TempDir Path store) {
        try (TestServer server = TestServer.start("jetstream { store_dir: '" + store + "' }", """
                accounts {
                  A { users: [{ user: a, password: p }], jetstream: enabled, exports: [{ stream: out }] }
                  B { users: [{ user: b, password: p }], imports: [{ stream: { account: A, subject: out }, prefix: a }] }
                }
                """);
                JetStreamWire owner = new JetStreamWire(server, "\"user\":\"a\",\"pass\":\"p\",\"headers\":true");
                RawClient importer = server.connect("\"user\":\"b\",\"pass\":\"p\"")) {
            importer.send("SUB a.out 1\r\n").expectSilenceUntilPong();
            owner.stream("S", "'subjects':['orders'],'storage':'memory'");
            owner.publish("orders", "one");

            owner.consumer("S", "C", "'deliver_subject':'out'");

            assertThat(importer.readLine()).startsWith("MSG orders 1 $JS.ACK.S.C.");
        }
    }

    @Test
    void shouldDeliverToAnySubjectOfAWildcardThatStandsForOne(@TempDir Path store) {
        try (TestServer server = TestServer.start("jetstream { store_dir: '" + store + "' }", """
                accounts {
                  A { users: [{ user: a, password: p }], jetstream: enabled, exports: [{ stream: out }, { service: in }] }
                  B {
                    users: [{ user: b, password: p }]
                    imports: [
                      { stream: { account: A, subject: out }, to: "from.*" }
                      { service: { account: A, subject: in }, to: "to.>" }
                    ]
                  }
                }
                """);
                JetStreamWire owner = new JetStreamWire(server, "\"user\":\"a\",\"pass\":\"p\",\"headers\":true");
                RawClient exporter = server.connect("\"user\":\"a\",\"pass\":\"p\"");
                RawClient importer = server.connect("\"user\":\"b\",\"pass\":\"p\"")) {
            owner.stream("S", "'subjects':['in'],'storage':'memory'");
            importer.send("SUB from.any 1\r\n").expectSilenceUntilPong();

            exporter.send("PUB out 2\r\nhi\r\n");
            importer.expect("MSG from.* 1 2\r\nhi\r\n");

            owner.consumer("S", "C", "'deliver_subject':'out'");
            importer.send("PUB to.any.subject 2\r\nhi\r\n");
            assertThat(importer.readLine()).startsWith("MSG in 1 $JS.ACK.S.C.");
        }
    }
}
