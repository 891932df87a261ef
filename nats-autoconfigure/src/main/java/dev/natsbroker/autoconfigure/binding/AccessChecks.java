package dev.natsbroker.autoconfigure.binding;

import java.util.Collection;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Rejects values that would silently lift a restriction of the broker or of OpenID Connect authentication. */
final class AccessChecks {
    private static final ConfigurationPropertyName LEAF_NODES = Names.BROKER.append("leaf-nodes");
    private static final ConfigurationPropertyName STORE_KEY = Names.BROKER.append("jetstream.key");
    private static final ConfigurationPropertyName METADATA = Names.BROKER.append("server-metadata");

    /** Lists that allow everything when they are empty. */
    private static final Set<String> ALLOW_LISTS =
            Set.of("allow", "allowedconnectiontypes", "allowedorigins", "pinnedcerts", "resolverpinnedaccounts");

    private static final Set<String> DENY_LISTS = Set.of("deny", "denyimports", "denyexports");
    private static final Set<String> PERMISSION_BLOCKS =
            Set.of("permissions", "defaultpermissions", "publish", "subscribe", "import", "export");
    private static final Set<String> GRANTS = Set.of("publish", "subscribe");
    private static final Set<String> CREDENTIALS = Set.of("user", "password", "token");

    /** List and quote syntax of nats.conf and YAML, in places where Spring Boot would treat it as part of the value. */
    private static final Pattern QUOTED_OR_BRACKETED = Pattern.compile("\".*\"|'.*'|\\[.*]");

    private AccessChecks() {}

    static void check(Setting setting, Class<?> type) {
        boolean isOfBroker = setting.isBelow(Names.BROKER) && !setting.isBelow(METADATA);
        if (!isOfBroker && !setting.isBelow(Names.OIDC)) {
            return;
        }
        // A block that has no record is bound as an object.
        if (isOfBroker && (type.isRecord() || type == Object.class)) {
            requirePermissions(setting);
            requireCallout(setting);
            return;
        }
        boolean isList = Collection.class.isAssignableFrom(type);
        if (!isList && type != String.class && !setting.name().isLastElementIndexed()) {
            return;
        }
        if (isAllowList(setting) || DENY_LISTS.contains(setting.key())) {
            requireResolved(setting);
            requireEntries(setting, isList);
            requirePlainEntries(setting);
        } else if (GRANTS.contains(setting.key())) {
            requireResolved(setting);
            requirePlainEntries(setting);
        } else if (setting.name().equals(STORE_KEY)) {
            requireStoreKey(setting);
        } else if (isOfBroker && type == String.class) {
            checkLogin(setting);
        }
    }

    /** Spring Boot skips an empty block, and rejects any other scalar in place of a block. */
    private static void requirePermissions(Setting setting) {
        if (PERMISSION_BLOCKS.contains(setting.key()) && setting.text().isBlank() && !setting.hasChildren()) {
            throw setting.rejected("is empty, which would restrict nothing; list subjects under allow or deny, as in"
                    + " publish: {deny: \">\"}, or remove the property");
        }
    }

    private static void requireCallout(Setting setting) {
        if (setting.key().equals("authcallout") && setting.text().isBlank() && !setting.hasChildren()) {
            throw setting.rejected(
                    "is empty, so auth callout would be disabled; set issuer and auth-users, or remove the property");
        }
    }

    private static boolean isAllowList(Setting setting) {
        boolean isOfExport = setting.key().equals("accounts") && setting.isBelow(Names.ACCOUNTS);
        return isOfExport || ALLOW_LISTS.contains(setting.key());
    }

    private static void requireEntries(Setting setting, boolean isList) {
        if (!setting.text().isBlank()) {
            return;
        }
        if (!isList) {
            throw setting.rejected("is empty; remove the entry, or put it in quotes, as in \">\"");
        }
        if (isAllowList(setting)) {
            String nothing = setting.key().equals("allow") ? " To allow nothing, write deny: \">\"." : "";
            throw setting.rejected("is empty, which would allow everything; list what is allowed, or remove the"
                    + " property to allow everything." + nothing);
        }
        boolean isMeant = "[".equals(setting.written()) || setting.value() instanceof Collection<?>;
        if (!isMeant) {
            throw setting.rejected("is empty, which would deny nothing; list the subjects, such as \">\" for all, or"
                    + " remove the property");
        }
    }

    private static void requirePlainEntries(Setting setting) {
        String text = setting.text().strip();
        if (QUOTED_OR_BRACKETED.matcher(text).matches()) {
            throw setting.rejected("is " + text + ", whose quotes or brackets would be a part of the entries; outside"
                    + " of YAML write a list with commas only: a.>,b.>");
        }
    }

    private static void requireStoreKey(Setting setting) {
        requireResolved(setting);
        if (setting.text().isBlank()) {
            throw setting.rejected("is empty, so the store would not be encrypted; set it, or remove the property");
        }
    }

    private static void checkLogin(Setting setting) {
        String key = setting.key();
        if (CREDENTIALS.contains(key) && setting.text().matches("\\$\\{[^}]*}")) {
            requireResolved(setting);
        }
        if (key.equals("password") && setting.text().isBlank() && hasText(setting, "user")) {
            throw setting.rejected("is empty, so the user name alone would authenticate; set it (in quotes, if YAML"
                    + " could read it as null or a comment), or remove it for a user without a password");
        }
        if (key.equals("account")
                && setting.isBelow(LEAF_NODES)
                && setting.text().isBlank()) {
            throw setting.rejected("is empty, which would mean the default account; name the account, or write \"$G\"");
        }
    }

    private static boolean hasText(Setting setting, String siblingKey) {
        Setting sibling = setting.sibling(siblingKey);
        return sibling != null && !sibling.text().isBlank();
    }

    /** Spring Boot keeps an unresolved placeholder verbatim, which would make it a password that anyone can read in the file. */
    private static void requireResolved(Setting setting) {
        for (String placeholder : setting.placeholders()) {
            if (setting.text().contains("${" + placeholder + "}")) {
                throw setting.rejected(
                        "has the placeholder ${" + placeholder + "}, which has no value; set " + placeholder);
            }
        }
    }
}
