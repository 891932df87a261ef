package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.NkeyText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys of a user in a list. */
final class UserKeys {

    private static final OptionBlock BLOCK = new OptionBlock().failingFast();

    private static final Option<@Nullable String> USER =
            BLOCK.optional(OptionType.LOGIN, "user", "username").doc("user name");
    private static final Option<@Nullable String> PASSWORD =
            BLOCK.optional(OptionType.LOGIN, "password", "pass").doc("password, plain or bcrypt");
    private static final Option<@Nullable String> NKEY =
            BLOCK.text("nkey").doc("public NKey, instead of a name and a password");
    private static final Option<@Nullable PermissionOptions> PERMISSIONS = BLOCK.optional(
                    PermissionKeys.TYPE.inFile(entry -> entry.guarded(PermissionKeys::read)),
                    "permissions",
                    "permission",
                    "authorization")
            .doc("see below", "the default permissions");
    private static final Option<Set<ConnectionType>> TYPES = BLOCK.option(
                    OptionType.custom(List.class, entry -> entry.guarded(UserKeys::connectionTypes)),
                    Set.<ConnectionType>of(),
                    "allowed_connection_types",
                    "connection_types",
                    "clients")
            .doc("some of `STANDARD`, `WEBSOCKET`, `LEAFNODE`, `LEAFNODE_WS`, `MQTT`, `MQTT_WS`, `IN_PROCESS`", "all");
    private static final Option<PublishRate> RATE = BLOCK.option(RateKeys.TYPE, PublishRate.NONE, "limits")
            .doc("[`{ msgs_per_second, bytes_per_second }`](../rate-limits.md)", "no limit");
    private static final Option<Boolean> PROXY_REQUIRED =
            BLOCK.flag("proxy_required").doc("whether the user must connect through a trusted proxy");

    private UserKeys() {}

    static List<UserOptions> readAll(ConfigEntry list) {
        List<UserOptions> users = new ArrayList<>();
        for (ConfigValue entry : list.array("Expected users field to be an array, got {value}")) {
            if (entry.mapOrNull() == null) {
                // A string may contain "user:password".
                String shown = entry.stringOrNull() == null ? GoFormat.text(entry) : entry.typeName();
                list.problems().error(entry, "Expected user entry to be a map, got " + shown);
            } else {
                users.add(read(list.at(entry)));
            }
        }
        return users;
    }

    private static UserOptions read(ConfigEntry entry) {
        OptionValues fields = BLOCK.read(entry);
        ConfigValue last = entry.value().map().values().stream().reduce(entry.value(), (before, next) -> next);
        String user = fields.get(USER);
        String nkey = fields.get(NKEY);
        if (nkey == null && user == null) {
            throw last.error("User entry requires a user");
        }
        NkeyText.refusePostQuantum(nkey, last);
        if (nkey != null && !NkeyText.isPublic(nkey, NkeyText.USER)) {
            throw last.error("Not a valid public nkey for a user");
        }
        if (nkey != null && (user != null || fields.get(PASSWORD) != null)) {
            throw last.error("Nkey users do not take usernames or passwords");
        }
        return new UserOptions(
                user,
                fields.get(PASSWORD),
                nkey,
                fields.get(PERMISSIONS),
                fields.get(TYPES),
                fields.get(PROXY_REQUIRED),
                fields.get(RATE));
    }

    private static Set<ConnectionType> connectionTypes(ConfigEntry entry) {
        Set<ConnectionType> types = EnumSet.noneOf(ConnectionType.class);
        List<String> unknown = new ArrayList<>();
        for (String text : ConfigScalars.strings("allowed connection types", entry.value(), entry.problems())) {
            String name = text.toUpperCase(Locale.ROOT);
            Arrays.stream(ConnectionType.values())
                    .filter(type -> type.name().equals(name))
                    .findFirst()
                    .ifPresentOrElse(types::add, () -> unknown.add("\"" + name + "\""));
        }
        if (!unknown.isEmpty()) {
            entry.problems().error(entry.value(), "invalid connection types [" + String.join(" ", unknown) + "]");
        }
        return types;
    }
}
