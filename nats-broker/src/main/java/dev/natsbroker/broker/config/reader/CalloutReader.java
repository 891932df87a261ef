package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.NkeyText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads {@code auth_callout}. */
final class CalloutReader {
    private CalloutReader() {}

    static CalloutOptions read(ConfigValue block) {
        String issuer = "";
        String account = BrokerOptions.GLOBAL_ACCOUNT;
        List<String> users = new ArrayList<>();
        String xkey = null;
        List<String> allowed = new ArrayList<>();
        for (Map.Entry<String, ConfigValue> field : block.map().entrySet()) {
            ConfigValue value = field.getValue();
            switch (field.getKey().toLowerCase(Locale.ROOT)) {
                case "issuer" -> issuer = issuer(value);
                case "account", "acc" -> account = value.string();
                case "auth_users", "users" -> array("auth_users", value).forEach(user -> users.add(user.string()));
                case "xkey", "key" -> xkey = xkey(value);
                case "allowed_accounts" -> array("allowed accounts", value).forEach(name -> allowed.add(name.string()));
                default ->
                    throw value.error(
                            "Unknown field " + GoFormat.quote(field.getKey()) + " parsing authorization callout");
            }
        }
        if (issuer.isEmpty()) {
            throw block.error("Authorization callouts require an issuer to be specified");
        }
        if (users.isEmpty()) {
            throw block.error("Authorization callouts require authorized users to be specified");
        }
        return new CalloutOptions(
                issuer, account.isEmpty() ? BrokerOptions.GLOBAL_ACCOUNT : account, users, xkey, allowed);
    }

    private static String xkey(ConfigValue value) {
        String xkey = value.string();
        if (!NkeyText.isPublic(xkey, NkeyText.CURVE)) {
            throw value.error("Expected callout xkey to be a valid public xkey, got " + GoFormat.quote(xkey));
        }
        return xkey;
    }

    private static String issuer(ConfigValue value) {
        String issuer = value.string();
        if (!NkeyText.isPublic(issuer, NkeyText.ACCOUNT)) {
            throw value.error("Expected callout user to be a valid public account nkey, got " + GoFormat.quote(issuer));
        }
        return issuer;
    }

    private static List<ConfigValue> array(String field, ConfigValue value) {
        List<ConfigValue> array = value.arrayOrNull();
        if (array == null) {
            throw value.error("Expected " + field + " field to be an array, got " + GoFormat.text(value));
        }
        return array;
    }
}
