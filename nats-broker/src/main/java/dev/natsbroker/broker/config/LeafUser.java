package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * A user that may connect as a leaf node.
 *
 * @param user the user name and credentials
 * @param account the account that the leaf node is bound to; null for the default account
 */
public record LeafUser(UserOptions user, @Nullable String account) {}
