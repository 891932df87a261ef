package dev.natsbroker.broker.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RandomAccounts;
import dev.natsbroker.broker.conformance.Tokens;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of some accounts has the result of loading all of them, and looks at no account that it does not concern. */
@Tag("full")
class AccountChangeTest {
    private static final long SEED = Long.getLong("test.seed", 1);
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey EXPORTER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey FIRST = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SECOND = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey STRANGER = Tokens.key(NKey.Type.ACCOUNT);
    private static final String EXPORTS = "'exports':[{'subject':'a','type':'stream','token_req':true}]";

    private static final ServerLog SILENT = new ServerLog() {
        @Override
        public boolean isEnabled(Level level) {
            return false;
        }

        @Override
        public void write(Level level, String text) {}
    };

    private final VerifiedTokens tokens = new VerifiedTokens();
    private long now = 1_800_000_000L;

    @TempDir
    private Path folder;

    private BrokerOptions options(String operator) {
        String conf = "operator: " + operator + "\nsystem_account: " + SYSTEM.publicKey()
                + "\nresolver { type: full, dir: '" + folder + "' }\n";
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options();
    }

    private OperatorMode load(BrokerOptions options) {
        return OperatorMode.of(options, now, SILENT, Disk.system(), tokens, null);
    }

    private AccountChange change(OperatorMode mode, Set<String> keys) {
        return mode.change(keys, now, SILENT, Disk.system(), tokens, null);
    }

    private Set<String> write(NKey account, String more, String nats) throws IOException {
        Files.writeString(file(account.publicKey()), Tokens.account(OPERATOR, account, more, nats));
        return Set.of(account.publicKey());
    }

    private Path file(String account) {
        return folder.resolve(account + ".jwt");
    }

    private static String imports(NKey importer, String more) {
        String token = Tokens.sign(EXPORTER, importer.publicKey(), "activation", more, "'subject':'a','kind':'stream'");
        return "'imports':[{'subject':'a','type':'stream','account':'" + EXPORTER.publicKey() + "','token':'" + token
                + "'}]";
    }

    private OperatorMode loadWithOneImporter() throws IOException {
        write(EXPORTER, "", EXPORTS);
        write(FIRST, "", imports(FIRST, ""));
        write(STRANGER, "", "");
        return load(options(Tokens.operator(OPERATOR, "")));
    }

    @Test
    void shouldHaveTheResultOfAFullLoad() throws IOException {
        System.out.println("AccountChangeTest -Dtest.seed=" + SEED);
        Random random = new Random(SEED);
        RandomAccounts accounts = new RandomAccounts(random);
        BrokerOptions options = options(accounts.operator());
        OperatorMode mode = load(options);
        int imports = 0;
        for (int step = 0; step < 1000; step++) {
            // given
            if (step % 100 == 99) {
                options = options(accounts.operator());
                mode = load(options);
            }
            now += random.nextInt(8) == 0 ? 1 : 0;
            Set<String> keys = new HashSet<>();
            for (int count = random.nextInt(3); count > 0; count--) {
                int account = random.nextInt(RandomAccounts.COUNT);
                keys.add(accounts.key(account));
                if (random.nextInt(15) == 0) {
                    Files.deleteIfExists(file(accounts.key(account)));
                } else {
                    Files.writeString(file(accounts.key(account)), accounts.change(account, now));
                }
            }

            // when
            mode = change(mode, keys).mode();

            // then
            OperatorMode expected = load(options);
            assertThat(mode.options().accounts())
                    .as("step %d", step)
                    .isEqualTo(expected.options().accounts());
            assertThat(mode.loaded()).as("step %d", step).isEqualTo(expected.loaded());
            mode.options().validate();
            imports += mode.options().accounts().values().stream()
                    .mapToInt(account -> account.imports().size())
                    .sum();
        }
        assertThat(imports).isGreaterThan(200);
    }

    @Test
    void shouldLookAtNoOtherImporterWhenOneIsAdded() throws IOException {
        OperatorMode mode = loadWithOneImporter();

        AccountChange change = change(mode, write(SECOND, "", imports(SECOND, "")));

        assertThat(change.importers()).containsExactly(SECOND.publicKey());
        assertThat(change.mode().options().accounts())
                .hasEntrySatisfying(
                        SECOND.publicKey(),
                        second -> assertThat(second.imports()).hasSize(1));
    }

    @Test
    void shouldLookAtTheImportersOfAnAccountAndAtNobodyElse() throws IOException {
        OperatorMode mode = loadWithOneImporter();

        AccountChange change = change(mode, write(EXPORTER, "", ""));

        assertThat(change.accounts()).containsExactly(EXPORTER.publicKey());
        assertThat(change.importers()).containsExactlyInAnyOrder(EXPORTER.publicKey(), FIRST.publicKey());
    }

    @Test
    void shouldChangeNothingForTheSameJwt() throws IOException {
        OperatorMode mode = loadWithOneImporter();

        AccountChange change = change(mode, write(EXPORTER, "", EXPORTS));

        assertThat(change.mode()).isSameAs(mode);
        assertThat(change.importers()).isEmpty();
    }

    /** Most accounts of the cycle do not import from the changed one. */
    @Test
    void shouldEndAndRestoreAllImportsOfALongCycle() throws IOException {
        // given
        List<NKey> ring = List.of(FIRST, SECOND, STRANGER, EXPORTER);
        for (int i = 1; i < ring.size(); i++) {
            write(ring.get(i), "", passingOn(ring.get(i - 1)));
        }
        String open = "'exports':[{'subject':'a','type':'stream'}]";
        write(FIRST, "", open);
        BrokerOptions options = options(Tokens.operator(OPERATOR, ""));
        OperatorMode chain = load(options);

        // when
        OperatorMode cycle =
                change(chain, write(FIRST, "", passingOn(EXPORTER))).mode();
        OperatorMode restored = change(cycle, write(FIRST, "", open)).mode();

        // then
        assertThat(cycle.options().accounts().values())
                .allMatch(account -> account.imports().isEmpty());
        assertThat(restored.loaded()).isEqualTo(chain.loaded()).isNotEqualTo(cycle.loaded());
    }

    private static String passingOn(NKey exporter) {
        return "'exports':[{'subject':'a','type':'stream'}],'imports':[{'subject':'a','type':'stream','account':'"
                + exporter.publicKey() + "'}]";
    }

    @Test
    void shouldKeepNothingOfRemovedAccounts() throws IOException {
        // given
        write(SECOND, "", imports(SECOND, "'exp':" + (now + 10)));
        OperatorMode mode = loadWithOneImporter();
        assertThat(mode.changesAt()).isEqualTo(now + 10);

        // when
        for (NKey account : List.of(FIRST, EXPORTER, SECOND, STRANGER)) {
            Files.delete(file(account.publicKey()));
            mode = change(mode, Set.of(account.publicKey())).mode();
        }

        // then
        assertThat(mode.loaded()).isEqualTo(LoadedAccounts.NONE);
    }

    @Test
    void shouldRejectAnUnusableSystemAccount() throws IOException {
        OperatorMode placeholder = loadWithOneImporter();
        OperatorMode usable = change(placeholder, write(SYSTEM, "", "")).mode();
        Files.writeString(file(SYSTEM.publicKey()), "damaged");

        for (OperatorMode mode : List.of(placeholder, usable)) {
            assertThatThrownBy(() -> change(mode, Set.of(SYSTEM.publicKey())))
                    .hasMessageContaining("error resolving system account");
        }
    }
}
