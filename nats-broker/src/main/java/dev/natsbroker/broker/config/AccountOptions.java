package dev.natsbroker.broker.config;

import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An account: an isolated subject space with its own users.
 *
 * @param name name of the account
 * @param users its users
 * @param limits its connection limits
 * @param mappings subject mappings for messages published in it
 * @param defaultPermissions permissions of its users that have none of their own; null for none
 * @param jetStream its JetStream limits; null if JetStream is disabled for the account
 * @param exports the streams and services that it exports to other accounts
 * @param imports the streams and services that it imports from other accounts
 * @param tracing the trace destination for messages with a sampled {@code traceparent}; null for none
 * @param verifiedSender filters of the subjects on which the server names the publisher in the header {@code Nats-Request-Info}
 */
public record AccountOptions(
        String name,
        List<UserOptions> users,
        AccountLimits limits,
        List<MappingOptions> mappings,
        @Nullable PermissionOptions defaultPermissions,
        @Nullable JetStreamAccountOptions jetStream,
        List<ExportOptions> exports,
        List<ImportOptions> imports,
        @Nullable TraceOptions tracing,
        List<String> verifiedSender) {

    /** Copies the lists, and replaces the functions that stand for the hash of an account. */
    public AccountOptions {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("account name is empty; give the account a name");
        }
        users = List.copyOf(users);
        mappings = ResolvedSubjects.inMappings(name, mappings);
        exports = ResolvedSubjects.inExports(name, exports);
        imports = ResolvedSubjects.inImports(name, imports);
        verifiedSender = List.copyOf(verifiedSender);
        for (String filter : verifiedSender) {
            if (!Subjects.isValid(filter)) {
                throw new IllegalArgumentException("verified_sender has the invalid subject " + Subjects.quote(filter)
                        + "; use a filter such as orders.>");
            }
        }
    }

    /** Creates an account that has only users. */
    public static AccountOptions of(String name, UserOptions... users) {
        return new AccountOptions(
                name, List.of(users), AccountLimits.NONE, List.of(), null, null, List.of(), List.of(), null, List.of());
    }

    /** Returns a copy with the given users. */
    public AccountOptions withUsers(List<UserOptions> newUsers) {
        return new AccountOptions(
                name,
                newUsers,
                limits,
                mappings,
                defaultPermissions,
                jetStream,
                exports,
                imports,
                tracing,
                verifiedSender);
    }

    /** Returns a copy with the given limits. */
    public AccountOptions withLimits(AccountLimits newLimits) {
        return new AccountOptions(
                name,
                users,
                newLimits,
                mappings,
                defaultPermissions,
                jetStream,
                exports,
                imports,
                tracing,
                verifiedSender);
    }

    /** Returns a copy with the given mappings. */
    public AccountOptions withMappings(List<MappingOptions> newMappings) {
        return new AccountOptions(
                name,
                users,
                limits,
                newMappings,
                defaultPermissions,
                jetStream,
                exports,
                imports,
                tracing,
                verifiedSender);
    }

    /** Returns a copy with the given default permissions. */
    public AccountOptions withDefaultPermissions(@Nullable PermissionOptions newPermissions) {
        return new AccountOptions(
                name, users, limits, mappings, newPermissions, jetStream, exports, imports, tracing, verifiedSender);
    }

    /** Returns a copy with the given JetStream limits; null disables JetStream for the account. */
    public AccountOptions withJetStream(@Nullable JetStreamAccountOptions newJetStream) {
        return new AccountOptions(
                name,
                users,
                limits,
                mappings,
                defaultPermissions,
                newJetStream,
                exports,
                imports,
                tracing,
                verifiedSender);
    }

    /** Returns a copy with the given exports. */
    public AccountOptions withExports(ExportOptions... newExports) {
        return new AccountOptions(
                name,
                users,
                limits,
                mappings,
                defaultPermissions,
                jetStream,
                List.of(newExports),
                imports,
                tracing,
                verifiedSender);
    }

    /** Returns a copy with the given imports. */
    public AccountOptions withImports(ImportOptions... newImports) {
        return new AccountOptions(
                name,
                users,
                limits,
                mappings,
                defaultPermissions,
                jetStream,
                exports,
                List.of(newImports),
                tracing,
                verifiedSender);
    }

    /** Returns a copy with the given trace destination; null for none. */
    public AccountOptions withTracing(@Nullable TraceOptions newTracing) {
        return new AccountOptions(
                name,
                users,
                limits,
                mappings,
                defaultPermissions,
                jetStream,
                exports,
                imports,
                newTracing,
                verifiedSender);
    }

    /** Returns a copy that verifies the sender on the subjects that match these filters. */
    public AccountOptions withVerifiedSender(List<String> filters) {
        return new AccountOptions(
                name, users, limits, mappings, defaultPermissions, jetStream, exports, imports, tracing, filters);
    }
}
