package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.NkeyText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The keys of {@code auth_callout}. */
final class CalloutKeys {

    private static final OptionBlock BLOCK = new OptionBlock().failingFast().unknownKeys(entry -> {
        if (!entry.value().referenced()) {
            throw entry.unexpected("Unknown field {key} parsing authorization callout");
        }
    });
    private static final OptionType<List<String>> NAMES = OptionType.STRINGS.inFile(CalloutKeys::names);

    private static final Option<@Nullable String> ISSUER = BLOCK.optional(
                    key(NkeyText.ACCOUNT, "user to be a valid public account nkey"), "issuer")
            .doc("public key of the account that signs the responses");
    private static final Option<@Nullable String> ACCOUNT =
            BLOCK.text("account", "acc").doc("account of the auth callout service", "the default account");
    private static final Option<List<String>> USERS = BLOCK.option(NAMES, List.of(), "auth_users", "users")
            .doc("users that bypass the auth callout, including the service's own");
    private static final Option<@Nullable String> XKEY = BLOCK.optional(
                    key(NkeyText.CURVE, "xkey to be a valid public xkey"), "xkey", "key")
            .doc("public curve key with which requests are encrypted");
    private static final Option<List<String>> ALLOWED_ACCOUNTS = BLOCK.option(NAMES, List.of(), "allowed_accounts")
            .doc("accounts whose users are delegated to the service", "all");

    static final OptionType<CalloutOptions> TYPE = OptionType.<CalloutOptions>parsed(
                    Map.class, entry -> entry.guarded(CalloutKeys::read))
            .withFields(BLOCK);

    private CalloutKeys() {}

    private static CalloutOptions read(ConfigEntry block) {
        OptionValues values = BLOCK.read(block);
        String issuer = block.expect(values.get(ISSUER), "Authorization callouts require an issuer to be specified");
        if (values.get(USERS).isEmpty()) {
            throw block.error("Authorization callouts require authorized users to be specified");
        }
        String account = Objects.requireNonNullElse(values.get(ACCOUNT), BrokerOptions.GLOBAL_ACCOUNT);
        return new CalloutOptions(issuer, account, values.get(USERS), values.get(XKEY), values.get(ALLOWED_ACCOUNTS));
    }

    private static OptionType<String> key(int kind, String expected) {
        return OptionType.TEXT.inFile(
                entry -> NkeyText.require(entry.value(), kind, "Expected callout " + expected + ", got ", ""));
    }

    /** Adds to the names that an alias of the key has listed. */
    private static List<String> names(ConfigEntry entry) {
        boolean isUsers = entry.option() == USERS;
        List<String> names = new ArrayList<>(entry.values().get(isUsers ? USERS : ALLOWED_ACCOUNTS));
        entry.array("Expected " + (isUsers ? "auth_users" : "allowed accounts") + " field to be an array, got {value}")
                .forEach(name -> names.add(name.string()));
        return names;
    }
}
