package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.LoginBlock;
import dev.natsbroker.broker.config.value.NkeyText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options for users, accounts and the other means of authentication. */
public final class AuthorizationKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final Duration HIGH_TIMEOUT = Duration.ofSeconds(60);
    private static final OptionBlock BLOCK =
            TOP.block("authorization").replacing().failingFast().readBy(AuthorizationKeys::read);

    public static final Option<@Nullable String> USER = BLOCK.optional(OptionType.LOGIN, "user", "username")
            .reloads("authorization username")
            .doc("name of the single user");
    public static final Option<@Nullable String> PASSWORD = BLOCK.optional(OptionType.LOGIN, "password", "pass")
            .reloads("authorization password")
            .doc("password of the single user, plain or bcrypt");
    public static final Option<@Nullable String> TOKEN = BLOCK.optional(OptionType.LOGIN, "token")
            .reloads("authorization token")
            .doc("single token, plain or bcrypt");
    public static final Option<@Nullable Duration> TIMEOUT = BLOCK.optional(
                    OptionType.DURATION.inFile(AuthorizationKeys::timeout), "timeout")
            .reloadsSilently()
            .doc("authentication timeout", "2 s; with TLS the `tls` timeout + 1 s");
    public static final Option<List<UserOptions>> USERS = BLOCK.option(
                    OptionType.structure(), List.<UserOptions>of(), "users")
            .reloadsSilently()
            .doc("list of [users](#users-and-accounts), instead of a single user");
    public static final Option<@Nullable PermissionOptions> DEFAULT_PERMISSIONS = BLOCK.optional(
                    OptionType.<PermissionOptions>structure(),
                    "default_permissions",
                    "default_permission",
                    "permissions")
            .reloadsSilently()
            .doc("permissions of users without their own");
    public static final Option<@Nullable CalloutOptions> CALLOUT = BLOCK.optional(
                    CalloutKeys.TYPE, "auth_callout", "auth_hook")
            .fixed("AuthCallout")
            .doc("a service that decides who may connect: see [auth callout](../auth-callout.md)");
    public static final Option<Boolean> PROXY_REQUIRED = BLOCK.flag("proxy_required")
            .reloadsSilently()
            .doc("whether the single user or token must connect through a trusted proxy");
    static final Option<Boolean> REQUIRED = BLOCK.derived(false, "required").reloadsSilently();
    public static final Option<List<String>> TRUSTED_PROXIES = TOP.option(
                    OptionType.custom(List.class, AuthorizationKeys::proxies), List.<String>of(), "proxies")
            .property("proxies.trusted")
            .reloadsSilently()
            .doc(
                    "public NKeys of [trusted proxies](security.md#trusted-proxies), as `{ trusted: [ { key } ] }` (`public_key`)");
    public static final Option<@Nullable String> NO_AUTH_USER = TOP.text("no_auth_user")
            .fixed("NoAuthUser")
            .doc("user assigned to clients without credentials; a reload can remove it only together with that user");
    public static final Option<Map<String, AccountOptions>> ACCOUNTS = TOP.option(
                    OptionType.structure(), Map.<String, AccountOptions>of(), "accounts")
            .reloadsSilently()
            .doc("[accounts](#users-and-accounts) by name; in a file also a list of names");
    public static final Option<List<MappingOptions>> MAPPINGS = TOP.option(
                    OptionType.structure(), List.<MappingOptions>of(), "mappings", "maps")
            .reloads("accounts")
            .doc("subject mappings of the default account");
    public static final Option<@Nullable String> SYSTEM_ACCOUNT = TOP.text("system_account", "system")
            .readBy(entry -> {}) // OptionsReader reads it before all other keys
            .fixed("SystemAccount")
            .doc("name of the system account; the key must be in lower case", "`$SYS`");
    public static final Option<Boolean> NO_SYSTEM_ACCOUNT = TOP.flag("no_system_account", "no_system", "no_sys_acc")
            .fixed("NoSystemAccount")
            .doc("whether to run without a system account");

    private AuthorizationKeys() {}

    private static void read(ConfigEntry block) {
        BLOCK.readInto(block);
        OptionValues values = block.values();
        boolean namesNobody = values.get(USER) == null
                && values.get(TOKEN) == null
                && values.get(USERS).isEmpty();
        values.set(REQUIRED, namesNobody && LoginBlock.requiresLogin(block.value()));
        block.structure(); // checks its users against those of the accounts
    }

    private static @Nullable Duration timeout(ConfigEntry entry) {
        Duration timeout = entry.timeout();
        if (timeout.compareTo(HIGH_TIMEOUT) > 0) {
            String seconds = String.format(Locale.ROOT, "%f", timeout.toNanos() / 1e9);
            String advice = "timeout of " + GoFormat.text(entry.value()) + " (" + seconds
                    + " seconds) is high, consider keeping it under"
                    + " 60 seconds. possibly caused by unquoted duration; use '1m' instead of 1m, for example";
            entry.problems().invalidUse(entry.key(), entry.value(), advice);
        }
        return timeout.isZero() ? null : timeout;
    }

    private static List<String> proxies(ConfigEntry block) {
        List<String> keys = new ArrayList<>();
        block.map("expected proxies to be a map, got {type}").forEach((key, list) -> {
            if (!key.equalsIgnoreCase("trusted")) {
                block.problems().unknownField(key, list);
                return;
            }
            for (ConfigValue proxy :
                    block.at(list).array("expected proxies' trusted field to be an array, got {type}")) {
                addProxy(block.at(proxy), keys);
            }
        });
        return keys;
    }

    private static void addProxy(ConfigEntry proxy, List<String> keys) {
        Map<String, ConfigValue> fields = proxy.map("expected proxies' trusted entry to be a map, got {type}");
        if (fields.isEmpty()) {
            throw proxy.error("proxy trusted key \"\" is invalid");
        }
        fields.forEach((name, key) -> {
            if (!name.equalsIgnoreCase("key") && !name.equalsIgnoreCase("public_key")) {
                proxy.problems().unknownField(name, key);
            } else if (NkeyText.isSigningKey(key.string())) {
                keys.add(key.string());
            } else {
                NkeyText.refusePostQuantum(key.string(), key);
                throw key.error("invalid proxy key " + GoFormat.quote(key.string()));
            }
        });
    }
}
