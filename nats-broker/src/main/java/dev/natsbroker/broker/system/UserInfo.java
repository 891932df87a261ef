package dev.natsbroker.broker.system;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.message.SenderInfo;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The response to a client's user info request: its user, account and permissions.
 *
 * @param permissions null without restrictions
 * @param expiresNanos the time until the client's authentication expires; 0 for never
 */
record UserInfo(
        String user,
        String account,
        String accountName,
        @OmitEmpty String userName,
        @OmitEmpty @Nullable Granted permissions,
        @OmitEmpty long expiresNanos) {

    record Granted(
            Rules publish,
            Rules subscribe,
            @OmitEmpty @Nullable Responses responses) {

        static Granted of(Permissions granted) {
            ResponseOptions responses = granted.responses();
            return new Granted(
                    Rules.of(granted.options().publish()),
                    Rules.of(granted.options().subscribe()),
                    responses == null
                            ? null
                            : new Responses(
                                    responses.maxMessages(), responses.expires().toNanos()));
        }
    }

    record Rules(
            @OmitEmpty @Nullable List<String> allow,
            @OmitEmpty List<String> deny) {

        static Rules of(SubjectRules rules) {
            return new Rules(rules.allow(), rules.deny());
        }
    }

    record Responses(long max, long ttlNanos) {}

    static UserInfo of(SenderInfo client, @Nullable Permissions permissions, long expiresNanos) {
        return new UserInfo(
                Objects.requireNonNullElse(client.user(), ""),
                client.account(),
                client.accountName(),
                client.signed() == null ? "" : client.signed().name(),
                permissions == null ? null : Granted.of(permissions),
                expiresNanos);
    }
}
