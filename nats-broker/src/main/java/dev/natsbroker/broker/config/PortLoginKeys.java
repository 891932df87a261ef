package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.LoginBlock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The keys by which a port overrides the server's authorization. */
final class PortLoginKeys {

    private final OptionBlock block;
    private final Option<@Nullable String> user;
    private final Option<@Nullable String> password;
    private final Option<@Nullable String> token;
    private final Option<@Nullable Duration> timeout;
    private final Option<@Nullable String> noAuthUser;

    /** The components of the record that have no key here. */
    private final Option<AuthorizationOptions> rest;

    /** Declares the keys in the block of a port. Their properties stand directly below {@code properties}. */
    PortLoginKeys(OptionBlock port, String properties) {
        String label = port.fieldName("authorization");
        String others = "as for other clients";
        block = port.block("authorization", "authentication").properties(properties);
        user = block.optional(OptionType.LOGIN, "user", "username")
                .fixedSecret(label)
                .doc("name of the single user of this port", others);
        password = block.optional(OptionType.LOGIN, "password", "pass")
                .fixedSecret(label)
                .doc("password of that user, plain or bcrypt");
        token = block.optional(OptionType.LOGIN, "token")
                .fixedSecret(label)
                .doc("single token of this port, plain or bcrypt", others);
        timeout = block.optional(OptionType.TIMEOUT, "timeout")
                .zeroIsDefault()
                .property("auth-timeout")
                .fixedSecret(label)
                .doc("authentication timeout", others);
        noAuthUser = port.text("no_auth_user")
                .fixedSecret(label)
                .doc("user assigned to clients without credentials", others);
        rest = block.derived(AuthorizationOptions.defaults(), "rest").fixedSecret(label);
        block.readBy(this::read);
    }

    private void read(ConfigEntry entry) {
        block.readInto(entry);
        OptionValues values = entry.values();
        boolean required =
                values.get(user) == null && values.get(token) == null && LoginBlock.requiresLogin(entry.value());
        values.set(rest, AuthorizationOptions.builder().required(required).build());
    }

    AuthorizationOptions get(OptionValues values) {
        return values.get(rest).toBuilder()
                .user(values.get(user))
                .password(values.get(password))
                .token(values.get(token))
                .timeout(values.get(timeout))
                .noAuthUser(values.get(noAuthUser))
                .build();
    }

    void set(OptionValues values, AuthorizationOptions options) {
        // With no credentials among the values, get clears them and keeps the rest.
        values.set(rest, get(new OptionValues().set(rest, options)))
                .set(user, options.user())
                .set(password, options.password())
                .set(token, options.token())
                .set(timeout, options.timeout())
                .set(noAuthUser, options.noAuthUser());
    }
}
