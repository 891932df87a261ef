package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.LoginModel.Admitted;
import dev.natsbroker.broker.conformance.LoginModel.Change;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import dev.natsbroker.broker.conformance.LoginModel.Shown;
import dev.natsbroker.broker.conformance.LoginModel.Who;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Every port, in every configuration, with everything that a peer may show, and a change while it is connected. Our server has to do exactly
 * what {@link LoginModel} says. A nats-server may be more open than that, and the rows where it is are printed; it must never be less open.
 */
@Tag("full")
class LoginTableTest {
    /** A connection that is admitted. */
    private record Row(Port port, Shown shown, Who who, LoginPeer peer) {}

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> moreOpenThanTheModel = new ArrayList<>();
    private final List<String> lessOpenThanTheModel = new ArrayList<>();

    static Stream<Arguments> setupsAndChanges() {
        return Stream.of(LoginSetup.values())
                .flatMap(setup -> Stream.of(Change.values()).map(change -> Arguments.of(setup, change)));
    }

    @AfterEach
    void closeAll() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @MethodSource("setupsAndChanges")
    void shouldAdmitWhomTheModelAdmits(LoginSetup setup, Change change) throws IOException {
        // given
        TestServer server = keep(TestServer.start(setup.conf(Change.NONE)));
        CalloutService service = setup.hasCallout()
                ? keep(new CalloutService(server, false, request -> grant(request, Change.NONE)))
                : null;
        List<Row> rows = logInAll(server, setup);

        // when
        if (service != null) {
            service.decide(request -> grant(request, change));
        }
        // A callout is asked again only if something has changed that it is told.
        server.reload(setup.conf(change) + (service == null || change == Change.NONE ? "" : "\nserver_tags: [ new ]"));

        // then
        for (Row row : rows) {
            compareAfter(change, row, server, setup);
        }
        assertThat(lessOpenThanTheModel).as("less open than the model").isEmpty();
        if (TestServer.isReference()) {
            moreOpenThanTheModel.forEach(row -> System.out.println("nats-server differs: " + setup + " " + row));
        } else {
            assertThat(moreOpenThanTheModel).as("more open than the model").isEmpty();
        }
    }

    /** Those who are in, as the model says. */
    private List<Row> logInAll(TestServer server, LoginSetup setup) throws IOException {
        List<Row> admitted = new ArrayList<>();
        for (Port port : Port.values()) {
            for (Shown shown : Shown.values()) {
                LoginPeer peer = keep(LoginPeer.open(server, port, setup.hasTls(port)));
                Admitted expected = LoginModel.of(setup, port, shown);
                String account = peer.logIn(shown);
                if (expected != null && expected.account().equals(account)) {
                    admitted.add(new Row(port, shown, expected.who(), peer));
                } else if (expected != null) {
                    lessOpenThanTheModel.add(
                            port + " " + shown + " is in " + account + ", not in " + expected.account());
                } else if (account != null) {
                    moreOpenThanTheModel.add(port + " " + shown + " is in " + account);
                }
            }
        }
        return admitted;
    }

    private void compareAfter(Change change, Row row, TestServer server, LoginSetup setup) throws IOException {
        String name = row.port() + " " + row.shown() + " after " + change;
        if (row.who().publishesAfter(change)) {
            // nats-server closes some connections at every reload, which come back at once.
            if (!row.peer().publishes() && !(TestServer.isReference() && comesBack(row, server, setup))) {
                lessOpenThanTheModel.add(name + " cannot publish");
            }
        } else if (setup.hasCallout() && !TestServer.isReference()) {
            Await.until(name + " loses its right with the answer of the auth callout", () -> !publishes(row.peer()));
        } else if (row.peer().publishes()) {
            moreOpenThanTheModel.add(name + " still publishes");
        }
    }

    private boolean comesBack(Row row, TestServer server, LoginSetup setup) throws IOException {
        LoginPeer again = keep(LoginPeer.open(server, row.port(), setup.hasTls(row.port())));
        return again.logIn(row.shown()) != null && again.publishes();
    }

    private static boolean publishes(LoginPeer peer) {
        try {
            return peer.publishes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The auth callout knows {@code alice} and {@code guest}. */
    private static CalloutService.@Nullable Grant grant(JsonNode request, Change change) {
        JsonNode said = request.path("connect_opts");
        String account = Map.of("alice:secret", "A", "guest:guest", "B")
                .get(said.path("user").asString("") + ":" + said.path("pass").asString(""));
        String denied = change == Change.RESTRICT ? LoginSetup.PROBE : "other";
        return account == null || change == Change.REVOKE
                ? null
                : new CalloutService.Grant(
                        "'aud':'" + account + "'", "'subs':-1,'payload':-1,'pub':{'deny':['" + denied + "']}");
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        opened.add(closeable);
        return closeable;
    }
}
