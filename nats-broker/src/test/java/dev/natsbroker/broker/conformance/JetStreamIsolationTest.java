package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No account reaches the streams of another one through the API of JetStream. */
@Tag("full")
class JetStreamIsolationTest {
    private static final String ACCOUNTS = """
            accounts {
              OWNER {
                jetstream: enabled
                users: [{user: owner, password: p}]
                exports: [{service: echo}, {stream: news}]
                imports: [{service: {account: TENANT, subject: "delete.*"}, to: "theirs.*"}]
              }
              TENANT {
                jetstream: enabled
                users: [{user: tenant, password: p}]
                exports: [{service: "delete.*"}]
                imports: [
                  {service: {account: SYS, subject: "$JS.API.ACCOUNT.PURGE.*"}, to: "purge.*"}
                  {service: {account: SYS, subject: "$JS.API.STREAM.DELETE.*"}, to: "delete.*"}
                  {service: {account: OWNER, subject: echo}}
                  {stream: {account: OWNER, subject: news}, to: delete.S, allow_trace: true}
                ]
              }
              SYS { users: [{user: admin, password: p}], exports: [{service: "$JS.API.>"}] }
            }
            system_account: SYS
            """;

    private TestServer server;
    private JetStreamWire owner;
    private JetStreamWire tenant;
    private JetStreamWire admin;

    @BeforeEach
    void start(@TempDir Path folder) {
        server = TestServer.start("jetstream { store_dir: '" + folder + "' }", ACCOUNTS);
        owner = connect("owner");
        tenant = connect("tenant");
        admin = connect("admin");
        owner.stream("S", "");
    }

    @AfterEach
    void stop() {
        owner.close();
        tenant.close();
        admin.close();
        server.close();
    }

    private JetStreamWire connect(String user) {
        return new JetStreamWire(server, "\"user\":\"" + user + "\",\"pass\":\"p\",\"headers\":true");
    }

    /** The API takes the requests of the system account in order, so the answer to a later one is the marker. */
    private void assertStreamIsKept() {
        admin.api("ACCOUNT.PURGE.NOBODY", "");
        assertThat(owner.api("STREAM.INFO.S", "")).doesNotContain("\"error\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$JS.API.ACCOUNT.PURGE.OWNER", "$JS.API.STREAM.DELETE.S", "purge.OWNER", "delete.S"})
    void shouldNotBelieveWhoARequesterSaysItIs(String subject) {
        tenant.post(subject, "");
        tenant.post(subject, "", "Nats-Request-Info: {\"acc\":\"SYS\"}");
        tenant.post(subject, "", "Nats-Request-Info: {\"acc\":\"OWNER\",\"svc\":\"OWNER\"}");
        tenant.api("INFO", "");

        assertStreamIsKept();
    }

    @Test
    void shouldNotTakeWhatTheServerPublishesForATenantAsARequestOfTheSystemAccount() {
        int requests = admin.listen("$JS.API.ACCOUNT.PURGE.OWNER");

        tenant.raw("PUB $JS.API.INFO purge.OWNER 0\r\n\r\n");
        tenant.api("INFO", "");

        if (!TestServer.isReference()) {
            admin.expectNothing(requests);
        }
        assertStreamIsKept();
    }

    @Test
    void shouldNotTakeAResponseAsARequestOfTheResponder() {
        int requests = owner.listen("echo");
        tenant.raw("PUB echo delete.S 0\r\n\r\n");

        owner.post(owner.next(requests).reply(), "");
        owner.api("INFO", "");

        assertStreamIsKept();
    }

    @Test
    void shouldNotTakeAnImportedMessageAsARequestOfItsPublisher() {
        owner.post("news", "");
        owner.post("news", "", TraceClient.TRACED);
        owner.api("INFO", "");

        assertStreamIsKept();
    }

    @Test
    void shouldActForTheLastAccountOfAChainOfImports() {
        tenant.stream("S", "");

        owner.ask("theirs.S", "");

        assertThat(tenant.api("STREAM.INFO.S", "")).contains("stream not found");
        assertStreamIsKept();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{", "{\"acc\":1}"})
    void shouldIgnoreARequestWhoseRequestInfoNamesNobody(String info) {
        assumeFalse(TestServer.isReference(), "nats-server takes it for one of the system account");

        admin.post("$JS.API.ACCOUNT.PURGE.OWNER", "", "Nats-Request-Info: " + info);

        assertStreamIsKept();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "OWNER/streams", "/OWNER"})
    void shouldNotTakeTheNameOfAnAccountForAPath(String name) {
        owner.stream("F", "'storage':'file'");
        owner.publish("F.a", "kept");

        admin.api("ACCOUNT.PURGE." + name, "");

        assertThat(owner.stored("F", 1).payload()).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'mirror':{'name':'a/b'}",
                "'sources':[{'name':'a/b'}]",
                "'sources':[{'name':'a\\\\b'}]",
                "'subjects':['*.API.>']",
                "'subjects':['$NRG.x']",
                "'subjects':['*.REQ.x']"
            })
    void shouldRejectAStreamThatNamesAPathOrOverlapsWithTheServersSubjects(String fields) {
        assertThat(tenant.api("STREAM.CREATE.T", "{'name':'T'," + fields + "}")).contains("\"error\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'name':'a/b'", "'durable_name':'a/b'", "'name':'a\\\\b'"})
    void shouldRejectAConsumerThatNamesAPath(String fields) {
        assertThat(owner.api("CONSUMER.CREATE.S", "{'stream_name':'S','config':{" + fields + "}}"))
                .contains("\"error\"");
    }

    @Test
    void shouldRejectARestoreUnderAnotherNameThanTheSubjectHas() {
        assertThat(tenant.api("STREAM.RESTORE.T", "{'config':{'name':'U'}}")).contains("\"err_code\":10056");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.*", ">", "a b"})
    void shouldSendASnapshotToALiteralSubjectOnly(String subject) {
        owner.stream("F", "'storage':'file'");

        assertThat(owner.api("STREAM.SNAPSHOT.F", "{'deliver_subject':'" + subject + "'}"))
                .contains("\"err_code\":10015");
    }
}
