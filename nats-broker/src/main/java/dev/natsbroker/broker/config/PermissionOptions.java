package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * The publish and subscribe permissions of a user.
 *
 * @param publish rules for subjects of published messages
 * @param subscribe rules for subjects of subscriptions
 * @param responses permission to respond to received requests; null for none
 */
public record PermissionOptions(
        SubjectRules publish,
        SubjectRules subscribe,
        @Nullable ResponseOptions responses) {

    /** No restriction at all. */
    public static PermissionOptions allowAll() {
        return new PermissionOptions(SubjectRules.allowAll(), SubjectRules.allowAll(), null);
    }
}
