package dev.natsbroker.broker.system;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.message.OriginInfo;
import dev.natsbroker.broker.message.SignedUser;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a client learns of itself: its user, its account, and what it may do there. */
record UserInfo(
        String user,
        String account,
        String accountName,
        @OmitEmpty @Nullable String userName,
        @OmitEmpty @Nullable Granted permissions,
        @OmitEmpty long expires) {
    /** What the user may do; both directions are always named. */
    record Granted(
            Rules publish,
            Rules subscribe,
            @OmitEmpty @Nullable Responses responses) {}

    record Rules(@OmitEmpty List<String> allow, @OmitEmpty List<String> deny) {
        static Rules of(SubjectRules rules) {
            return new Rules(Objects.requireNonNullElse(rules.allow(), List.of()), rules.deny());
        }
    }

    /** @param ttl how long requests may be answered, in nanoseconds */
    record Responses(int max, long ttl) {}

    /** @param leftNanos how long the client may stay; 0 for ever */
    static UserInfo of(OriginInfo client, @Nullable Permissions permissions, long leftNanos) {
        SignedUser signed = client.signed();
        return new UserInfo(
                Objects.requireNonNullElse(client.user(), ""),
                client.account(),
                client.accountName(),
                signed == null ? null : signed.name(),
                permissions == null ? null : granted(permissions),
                leftNanos);
    }

    private static Granted granted(Permissions permissions) {
        PermissionOptions options = permissions.options();
        ResponseOptions responses = permissions.responses();
        return new Granted(
                Rules.of(options.publish()),
                Rules.of(options.subscribe()),
                responses == null
                        ? null
                        : new Responses(
                                responses.maxMessages(), responses.expires().toNanos()));
    }
}
