package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.LeafNodeKeys;
import dev.natsbroker.broker.config.LeafUser;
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
import dev.natsbroker.broker.config.value.NkeyText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys of a user that may connect as a leaf node. */
final class LeafUserKeys {

    private static final OptionBlock BLOCK = new OptionBlock();

    private static final Option<@Nullable String> USER = BLOCK.optional(OptionType.LOGIN, "user", "username");
    private static final Option<@Nullable String> PASSWORD = BLOCK.optional(OptionType.LOGIN, "password", "pass");
    private static final Option<@Nullable String> NKEY = BLOCK.text("nkey");
    private static final Option<@Nullable String> ACCOUNT = BLOCK.text("account");
    private static final Option<@Nullable PermissionOptions> PERMISSIONS =
            BLOCK.optional(PermissionKeys.TYPE, "permissions");
    private static final Option<PublishRate> RATE = BLOCK.option(RateKeys.TYPE, PublishRate.NONE, "limits");
    private static final Option<Boolean> PROXY_REQUIRED = BLOCK.flag("proxy_required");

    private LeafUserKeys() {}

    static List<LeafUser> readAll(ConfigEntry list) {
        Map<String, LeafUser> users = new LinkedHashMap<>();
        for (ConfigValue element : list.value().array()) {
            LeafUser user = user(list.at(element), BLOCK.read(list.at(element)));
            if (users.put(user.user().identity(), user) != null) {
                throw list.error("duplicate user " + GoFormat.quote(user.user().identity())
                        + " detected in leafnode authorization");
            }
        }
        return List.copyOf(users.values());
    }

    /**
     * Reads the keys of a single user in {@code authorization} itself, whose other keys have been read.
     *
     * @return whether there is such a user with a password
     */
    static boolean readSingle(ConfigEntry block) {
        ConfigEntry single = block.withOwnValues();
        block.value().map().forEach((key, value) -> {
            if (!key.equalsIgnoreCase("users") && !key.equalsIgnoreCase("timeout")) {
                BLOCK.readField(single, key, value);
            }
        });
        OptionValues fields = single.values();
        List<LeafUser> users = block.values().get(LeafNodeKeys.USERS);
        if (fields.get(USER) != null || fields.get(NKEY) != null) {
            if (!users.isEmpty()) {
                throw block.error("can not have a single user/pass and a users array");
            }
            block.values().set(LeafNodeKeys.USERS, List.of(user(block, fields)));
            return fields.get(PASSWORD) != null;
        }
        if (!fields.get(RATE).equals(PublishRate.NONE)) {
            throw block.error("limits needs a user beside it; or set it in each entry of users");
        }
        if (fields.get(PROXY_REQUIRED)) {
            if (users.isEmpty()) {
                throw block.error(
                        "proxy_required needs a user or users beside it; or set it for the users of the accounts");
            }
            block.values()
                    .set(
                            LeafNodeKeys.USERS,
                            users.stream().map(LeafUserKeys::requiringProxy).toList());
        }
        block.values().set(LeafNodeKeys.ACCOUNT, fields.get(ACCOUNT));
        return false;
    }

    private static LeafUser requiringProxy(LeafUser leaf) {
        UserOptions user = leaf.user();
        return new LeafUser(
                new UserOptions(
                        user.user(), user.password(), user.nkey(), user.permissions(), Set.of(), true, user.rate()),
                leaf.account());
    }

    private static LeafUser user(ConfigEntry block, OptionValues fields) {
        String nkey = fields.get(NKEY);
        NkeyText.refusePostQuantum(nkey, block.value());
        if (nkey != null && !NkeyText.isPublic(nkey, NkeyText.USER)) {
            throw block.error("Not a valid public nkey for a user");
        }
        try {
            UserOptions user = new UserOptions(
                    fields.get(USER),
                    fields.get(PASSWORD),
                    nkey,
                    fields.get(PERMISSIONS),
                    Set.of(),
                    fields.get(PROXY_REQUIRED),
                    fields.get(RATE));
            return new LeafUser(user, fields.get(ACCOUNT));
        } catch (IllegalArgumentException e) {
            throw block.error("leafnode authorization: " + e.getMessage());
        }
    }
}
