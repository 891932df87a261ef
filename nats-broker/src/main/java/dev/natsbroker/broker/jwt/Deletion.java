package dev.natsbroker.broker.jwt;

import java.util.List;

/**
 * An operator's request to delete accounts, which has passed {@link ClaimsCheck}.
 *
 * @param text the request as it was signed, which proves the deletion to other servers
 * @param issuedAt when it was signed, in seconds since 1970; it deletes the JWTs up to then
 * @param accounts their public keys
 */
public record Deletion(String text, long issuedAt, List<String> accounts) {}
