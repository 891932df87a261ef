package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jwt.Deletion;
import dev.natsbroker.broker.jwt.StoredAccounts;
import dev.natsbroker.broker.jwt.TrustedOperators;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of the folder of accounts when a request cannot be followed. */
class KeptAccountsTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OTHER = Tokens.key(NKey.Type.ACCOUNT);

    @TempDir
    private Path folder;

    private boolean isRejected;

    private StoredAccounts registry() {
        return new StoredAccounts(
                Disk.system(),
                new ResolverOptions(folder.resolve("jwt"), true, false, ResolverOptions.DEFAULT_INTERVAL),
                0,
                Map::of,
                () -> new TrustedOperators(List.of(), List.of(OPERATOR.publicKey())),
                changed -> {
                    if (isRejected) {
                        throw new IllegalArgumentException("cannot work with that");
                    }
                });
    }

    private static Deletion deletion(String account) {
        String request = Tokens.sign(OPERATOR, OPERATOR.publicKey(), "generic", "", "'accounts':['" + account + "']");
        return new Deletion(request, Tokens.SIGNED, List.of(account));
    }

    @Test
    void shouldTakeBackWhatTheServerCannotWorkWith() {
        // given
        StoredAccounts registry = registry();
        String first = Tokens.account(OPERATOR, ACCOUNT, "", "");
        registry.update(null, first);
        isRejected = true;

        // when
        assertThatThrownBy(() -> registry.update(null, Tokens.account(OPERATOR, ACCOUNT, "'exp':1", "")))
                .hasMessage("cannot work with that");
        assertThatThrownBy(() -> registry.update(null, Tokens.account(OPERATOR, OTHER, "", "")))
                .hasMessage("cannot work with that");
        assertThatThrownBy(() -> registry.delete(deletion(ACCOUNT.publicKey()))).hasMessage("cannot work with that");

        // then
        assertThat(registry.all()).containsOnlyKeys(ACCOUNT.publicKey()).containsValue(first);
        assertThat(registry.deletions()).isEmpty();
        isRejected = false;
        registry.update(null, Tokens.account(OPERATOR, OTHER, "", ""));
        registry.update(null, first);
    }

    @Test
    void shouldDeleteNoOtherFiles() throws IOException {
        Path other = Files.writeString(folder.resolve("other.jwt"), "x");
        StoredAccounts registry = registry();
        registry.update(null, Tokens.account(OPERATOR, ACCOUNT, "", ""));

        registry.delete(deletion("../other"));

        assertThat(other).exists();
    }
}
