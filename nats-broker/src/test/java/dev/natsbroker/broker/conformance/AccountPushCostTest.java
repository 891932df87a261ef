package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the push of an account leaves alone, and what it does not keep. */
@Tag("full")
class AccountPushCostTest {
    private static final NKey SHOP = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OTHER = Tokens.key(NKey.Type.ACCOUNT);

    @TempDir
    private Path folder;

    private EmbeddedServer server;

    @AutoClose
    private OperatedServer operated;

    @BeforeEach
    void start() {
        server = EmbeddedServer.start(
                OperatedServer.conf("resolver { type: full, dir: '" + folder + "', allow_delete: true, limit: 3 }"));
        operated = new OperatedServer(server);
        operated.push(SHOP, "");
    }

    private ClientConnection clientOf(NKey account) {
        return server.broker().view().clients().open().stream()
                .filter(client -> client.snapshot(false).account().equals(account.publicKey()))
                .findFirst()
                .orElseThrow();
    }

    private Path fileOf(NKey account) {
        return folder.resolve(account.publicKey() + ".jwt");
    }

    /** Each check of a client's JWT creates its claims anew. */
    @Test
    void shouldCheckOnlyTheClientsOfThePushedAccount() {
        // given
        operated.push(OTHER, "");
        operated.logIn(SHOP);
        operated.logIn(OTHER);
        Object ofShop = clientOf(SHOP).snapshot(false).signed();
        Object ofOther = clientOf(OTHER).snapshot(false).signed();

        // when
        operated.push(SHOP, OperatedServer.limits("'subs':5"));

        // then
        assertThat(clientOf(SHOP).snapshot(false).signed()).isNotSameAs(ofShop);
        assertThat(clientOf(OTHER).snapshot(false).signed()).isSameAs(ofOther);
    }

    @Test
    void shouldNeitherStoreNorApplyTheSameJwtAgain() throws IOException {
        // given
        FileTime written = FileTime.from(Instant.EPOCH);
        Files.setLastModifiedTime(fileOf(SHOP), written);
        Instant loaded = server.broker().view().optionsLoadedAt();
        server.advance(Duration.ofSeconds(1));

        // when
        operated.push(SHOP, "");

        // then
        assertThat(Files.getLastModifiedTime(fileOf(SHOP))).isEqualTo(written);
        assertThat(server.broker().view().optionsLoadedAt()).isEqualTo(loaded);
    }

    @Test
    void shouldVerifyAJwtThatDiffersOnlyInItsSignature() throws IOException {
        String inForce = Files.readString(fileOf(SHOP));
        String other = Tokens.account(OperatedServer.OPERATOR, OTHER, "", "");
        String forged = inForce.substring(0, inForce.lastIndexOf('.')) + other.substring(other.lastIndexOf('.'));

        assertThat(operated.offer(forged)).isFalse();
        assertThat(fileOf(SHOP)).hasContent(inForce);
    }

    @Test
    void shouldApplyAPushedJwtThatWasCopiedToTheDirectoryBefore() throws IOException {
        Files.writeString(fileOf(OTHER), Tokens.account(OperatedServer.OPERATOR, OTHER, "", ""));

        operated.push(OTHER, "");

        operated.logIn(OTHER).expectSilenceUntilPong();
    }

    @Test
    void shouldCountTowardsTheLimitWhatDeletionsAndReloadsChange() throws IOException {
        String third = Tokens.account(OperatedServer.OPERATOR, Tokens.key(NKey.Type.ACCOUNT), "", "");
        operated.push(OTHER, "");
        assertThat(operated.offer(third)).isFalse();

        operated.delete(OperatedServer.OPERATOR, OperatedServer.OPERATOR, OTHER.publicKey());
        Files.writeString(fileOf(OTHER), Tokens.account(OperatedServer.OPERATOR, OTHER, "", ""));
        server.broker().reload(server.broker().options());
        assertThat(operated.offer(third)).isFalse();

        operated.delete(OperatedServer.OPERATOR, OperatedServer.OPERATOR, OTHER.publicKey());
        assertThat(operated.offer(third)).isTrue();
    }

    @Test
    void shouldKeepNeitherFormerOptionsNorClosedClients() {
        // given
        RawClient staying = operated.logIn(SHOP);
        WeakReference<Object> options = new WeakReference<>(server.broker().options());
        operated.push(OTHER, "");
        RawClient leaving = operated.logIn(OTHER);
        WeakReference<Object> closed = new WeakReference<>(clientOf(OTHER));

        // when
        leaving.close();

        // then
        Await.until("the collection of both", () -> {
            System.gc();
            return List.of(options, closed).stream().allMatch(reference -> reference.get() == null);
        });
        staying.expectSilenceUntilPong();
    }
}
