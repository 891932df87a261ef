package dev.natsbroker.broker.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An account: a subject space of its own with its users.
 *
 * @param name name of the account
 * @param users its users
 * @param limits what its connections may use
 * @param mappings subject mappings for messages published in it
 * @param defaultPermissions permissions of its users that have none of their own; null for none
 * @param jetStream its limits for JetStream; null for an account without JetStream
 * @param exports what it offers to other accounts
 * @param imports what it uses of other accounts
 * @param tracing where messages with a sampled {@code traceparent} are reported; null for nowhere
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
        @Nullable TraceOptions tracing) {

    /** Copies the lists. */
    public AccountOptions {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("account name is empty; give the account a name");
        }
        users = List.copyOf(users);
        mappings = List.copyOf(mappings);
        exports = List.copyOf(exports);
        imports = List.copyOf(imports);
    }

    /** An account that traces only the messages that name a destination. */
    public AccountOptions(
            String name,
            List<UserOptions> users,
            AccountLimits limits,
            List<MappingOptions> mappings,
            @Nullable PermissionOptions defaultPermissions,
            @Nullable JetStreamAccountOptions jetStream,
            List<ExportOptions> exports,
            List<ImportOptions> imports) {
        this(name, users, limits, mappings, defaultPermissions, jetStream, exports, imports, null);
    }

    /** An account that shares nothing with others. */
    public AccountOptions(
            String name,
            List<UserOptions> users,
            AccountLimits limits,
            List<MappingOptions> mappings,
            @Nullable PermissionOptions defaultPermissions,
            @Nullable JetStreamAccountOptions jetStream) {
        this(name, users, limits, mappings, defaultPermissions, jetStream, List.of(), List.of());
    }

    /** An account with users and nothing else. */
    public static AccountOptions of(String name, UserOptions... users) {
        return new AccountOptions(name, List.of(users), AccountLimits.NONE, List.of(), null, null);
    }

    /** The same account with other users. */
    public AccountOptions withUsers(List<UserOptions> newUsers) {
        return new AccountOptions(
                name, newUsers, limits, mappings, defaultPermissions, jetStream, exports, imports, tracing);
    }

    /** The same account with other limits. */
    public AccountOptions withLimits(AccountLimits newLimits) {
        return new AccountOptions(
                name, users, newLimits, mappings, defaultPermissions, jetStream, exports, imports, tracing);
    }

    /** The same account with other mappings. */
    public AccountOptions withMappings(List<MappingOptions> newMappings) {
        return new AccountOptions(
                name, users, limits, newMappings, defaultPermissions, jetStream, exports, imports, tracing);
    }

    /** The same account with other default permissions. */
    public AccountOptions withDefaultPermissions(@Nullable PermissionOptions newPermissions) {
        return new AccountOptions(name, users, limits, mappings, newPermissions, jetStream, exports, imports, tracing);
    }

    /** The same account with other limits for JetStream; null for none. */
    public AccountOptions withJetStream(@Nullable JetStreamAccountOptions newJetStream) {
        return new AccountOptions(
                name, users, limits, mappings, defaultPermissions, newJetStream, exports, imports, tracing);
    }

    /** The same account with other exports. */
    public AccountOptions withExports(ExportOptions... newExports) {
        return new AccountOptions(
                name, users, limits, mappings, defaultPermissions, jetStream, List.of(newExports), imports, tracing);
    }

    /** The same account with other imports. */
    public AccountOptions withImports(ImportOptions... newImports) {
        return new AccountOptions(
                name, users, limits, mappings, defaultPermissions, jetStream, exports, List.of(newImports), tracing);
    }

    /** The same account with another destination for traces; null for none. */
    public AccountOptions withTracing(@Nullable TraceOptions newTracing) {
        return new AccountOptions(
                name, users, limits, mappings, defaultPermissions, jetStream, exports, imports, newTracing);
    }
}
