package dev.natsbroker.broker.jwt;

import java.util.Set;

/**
 * The accounts of operator mode after some have changed.
 *
 * @param accounts the keys of those that were added, removed, or changed by a new JWT or by time
 * @param importers the keys of those whose imports may have changed, which include {@code accounts}
 */
public record AccountChange(OperatorMode mode, Set<String> accounts, Set<String> importers) {}
