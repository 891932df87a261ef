/**
 * Authentication and authorization: credentials, NKeys, users and permissions.
 *
 * <p>{@code ConnectionAdmission} admits a connection in three steps:
 *
 * <ol>
 *   <li>{@code PortPolicies} derives a {@code PortPolicy} for each connection type. A port accepts anonymous connections only if its policy says so.
 *   <li>The port's {@code Authenticator} matches the peer's {@code Credentials} against the configuration, an auth callout or a JWT. It rejects what
 *       nothing matches.
 *   <li>The result is a {@code UserIdentity} with account, permissions, limits, expiry, and the {@code LoginProof} that the peer gave.
 * </ol>
 *
 * <p>Each connection holds its identity in an {@code Authentication}, which closes it on expiry. After a change, it runs the same credentials through
 * the new rules, which compare with the {@code LoginProof} instead of verifying hashes and signatures again. Routes and gateways have no account, and
 * authenticate by {@code PeerLogin}. {@code LoginTableTest} checks all ports against {@code LoginModel}.
 *
 * <p>Hashes and signatures of all ports run on the threads of {@code LoginChecks}, in turns by account, and not for a connection that has closed
 * ({@code LoginAttempt}).
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.auth;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
