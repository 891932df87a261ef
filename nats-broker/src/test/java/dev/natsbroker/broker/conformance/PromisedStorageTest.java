package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The limits in the JWTs of accounts reserve the storage of a standalone server. */
@Tag("full")
class PromisedStorageTest {
    private static final int MB = 1 << 20;

    private final NKey shop = Tokens.key(NKey.Type.ACCOUNT);
    private final NKey other = Tokens.key(NKey.Type.ACCOUNT);

    @AutoClose
    private OperatedServer operated;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"disk_storage, max_storage", "mem_storage, max_memory"})
    void shouldKeepTheFormerLimitsOfAnAccountThatAsksForTooMuch(String claim, String shown) {
        start("max_file_store: 10MB, max_memory_store: 10MB");
        push(other, claim, 2);
        push(shop, claim, 4);

        push(shop, claim, 9);
        assertThat(info(shop).path("limits").path(shown).asInt()).isEqualTo(4 * MB);

        push(shop, claim, 8);
        assertThat(info(shop).path("limits").path(shown).asInt()).isEqualTo(8 * MB);
    }

    @Test
    void shouldGiveNoJetStreamToANewAccountUntilItsLimitsFit() {
        assumeFalse(TestServer.isReference(), "nats-server does not answer such an account");
        start("max_file_store: 10MB");
        push(other, "disk_storage", 8);

        push(shop, "disk_storage", 4);
        assertThat(info(shop).at("/error/err_code").asInt()).isEqualTo(10039);

        push(other, "disk_storage", 6);
        push(shop, "disk_storage", 3);
        assertThat(info(shop).at("/limits/max_storage").asInt()).isEqualTo(3 * MB);
    }

    @Test
    void shouldGrantRefusedLimitsWhenAnotherAccountGivesUpStorage() {
        assumeFalse(TestServer.isReference(), "nats-server does not answer such an account");
        start("max_file_store: 10MB");
        push(other, "disk_storage", 8);
        push(shop, "disk_storage", 4);

        push(other, "disk_storage", 6);

        assertThat(info(shop).at("/limits/max_storage").asInt()).isEqualTo(4 * MB);
    }

    @Test
    void shouldServeStoredStreamsWhateverTheLimits() {
        assumeFalse(TestServer.isReference(), "nats-server does not");
        start("max_file_store: 100MB");
        push(shop, "disk_storage", 80);
        try (JetStreamWire js = connect(shop)) {
            js.stream("S", "'storage':'file'");
        }
        operated.close();

        start("max_file_store: 10MB");

        assertThat(info(shop).path("streams").asInt()).isEqualTo(1);
    }

    @Test
    void shouldNotRefuseAnAccountForTheSizeOfTheHeap() {
        assumeFalse(TestServer.isReference(), "nats-server has no heap");
        start("");

        push(shop, "mem_storage", 1 << 20);

        assertThat(info(shop).has("limits")).isTrue();
    }

    private void start(String limits) {
        operated = new OperatedServer(OperatedServer.full(folder.resolve("jwt"))
                + "\njetstream { store_dir: '%s', %s }".formatted(folder, limits));
    }

    private void push(NKey account, String claim, long megabytes) {
        operated.push(
                account, OperatedServer.limits("'%s':%d,'streams':-1,'consumer':-1".formatted(claim, megabytes * MB)));
        info(account); // nats-server loads an account at its first connection
    }

    private JsonNode info(NKey account) {
        try (JetStreamWire js = connect(account)) {
            return js.apiJson("INFO", "");
        }
    }

    private JetStreamWire connect(NKey key) {
        return new JetStreamWire(
                operated.server(), "\"jwt\":\"" + Tokens.user(key, USER, "", "'bearer_token':true") + '"');
    }
}
