package dev.natsbroker.bench.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.core.JetStreamOperations;
import io.nats.client.Connection;
import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asynchronous publishes whose way to their stream is not direct, or not open for every subject. */
@Tag("full")
class ProducerTopologyTest extends ProducerFixture {
    private static final int BURST = 2_000;
    private static final String RESTRICTED = """
            authorization { users: [
              {user: owner, password: p}
              {user: app, password: p, permissions: {publish: "LOG.open.*", subscribe: "_INBOX.>"}}
            ] }""";

    private NatsBroker start(String conf) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return closeLater(NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf + "\n", base)
                .options()));
    }

    private NatsBroker startWithJetStream(String conf) {
        return start("jetstream { store_dir: \"%s\", domain: hub }\n".formatted(folder) + conf);
    }

    private static String url(String user, int port) {
        return "nats://" + user + ":p@127.0.0.1:" + port;
    }

    private Connection ownerOfLog(NatsBroker server) {
        Connection owner = connect(url("owner", server.port()));
        addStream(owner, "LOG", 1);
        return owner;
    }

    private void assertOutlastsCuts(NatsBroker server, String prefix) throws Exception {
        Connection owner = ownerOfLog(server);
        Cable cable = closeLater(new Cable(server.port()));
        Calls calls = Calls.async(template(url("app", cable.port())), prefix, 20, 100);

        calls.publishThrough(cable::cut, BURST);
        calls.publishThrough(cable::cut, BURST);

        calls.assertEqualTo(owner, "LOG");
    }

    @Test
    void shouldOutlastCutsBehindAServiceImport() throws Exception {
        assertOutlastsCuts(startWithJetStream("""
                accounts {
                  OWNER { jetstream: enabled, users: [{user: owner, password: p}], exports: [{service: "LOG.*"}] }
                  APP { users: [{user: app, password: p}], imports: [{service: {account: OWNER, subject: "LOG.*"}}] }
                }"""), "LOG");
    }

    @Test
    void shouldOutlastCutsBehindAMapping() throws Exception {
        assertOutlastsCuts(startWithJetStream("mappings { \"old.>\": \"LOG.>\" }"), "old");
    }

    @Test
    void shouldOutlastCutsWithoutAccessToTheApi() throws Exception {
        assertOutlastsCuts(startWithJetStream(RESTRICTED), "LOG.open");
    }

    /** The first subject is in the stream of the allowed messages, and the second in none. */
    @ParameterizedTest
    @ValueSource(strings = {"LOG.secret", "elsewhere"})
    void shouldFailADeniedSubjectBeforeItsTimeoutAndStoreTheOthers(String subject) throws Exception {
        // given
        NatsBroker server = startWithJetStream(RESTRICTED);
        Connection owner = ownerOfLog(server);
        JetStreamOperations jetStream = template(url("app", server.port()), "nats.jetstream.delivery-timeout=1h");
        Calls calls = Calls.async(jetStream, "LOG.open", 20, 100);
        List<CompletableFuture<PublishAck>> denied = new ArrayList<>();

        // when
        for (int i = 0; i < 10; i++) {
            denied.add(jetStream.publishAsync(subject + "." + i, "x"));
            calls.publish(100);
        }

        // then
        assertThat(denied)
                .allSatisfy(each -> assertThatThrownBy(() -> each.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .hasMessageContaining("no permission"));
        calls.assertEqualTo(owner, "LOG");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hub", ""})
    void shouldOutlastACutLinkBetweenALeafNodeAndItsHub(String domain) throws Exception {
        // given
        NatsBroker hub = startWithJetStream("leafnodes { host: 127.0.0.1, port: -1 }");
        Connection owner = ownerOfLog(hub);
        Cable link = closeLater(new Cable(hub.leafNodeUri().getPort()));
        String leaf = start("leafnodes { remotes: [{url: \"%s\"}] }".formatted(link.url()))
                .clientUri()
                .toString();
        Connection probe = connect(leaf);
        await("the link").until(() -> probe.request("$JS.hub.API.INFO", null, LIMIT) != null);
        JetStreamOperations jetStream =
                domain.isEmpty() ? template(leaf) : template(leaf, "nats.jetstream.domain=" + domain);
        Calls calls = Calls.async(jetStream, "LOG", 20, 100);

        // when
        calls.publishThrough(link::cut, BURST);

        // then
        calls.assertEqualTo(owner, "LOG");
    }
}
