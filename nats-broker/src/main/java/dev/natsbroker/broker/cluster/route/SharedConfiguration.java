package dev.natsbroker.broker.cluster.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.UserOptions;
import java.lang.reflect.RecordComponent;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Digests of the options that all servers of a cluster should agree on, because a client may connect to any of them. The order of lists does
 * not count.
 *
 * <p>A password or token counts only if it is a bcrypt hash: the digest of a plain one would help another server to guess it.
 */
public final class SharedConfiguration {
    private static final int DIGEST_BYTES = 8;
    private static final Pattern BCRYPT = Pattern.compile("\\$2[abxy]?\\$\\d\\d\\$.{53}");

    private SharedConfiguration() {}

    /** The digests, by what they cover. Servers compare those that both have. */
    public static Map<String, String> digestsOf(BrokerOptions options) {
        AuthorizationOptions logins = options.authorization();
        OperatorOptions operator = logins.operator();
        Map<String, String> digests = new TreeMap<>();
        digests.put("max_payload", digest(options.limits().maxPayloadBytes()));
        digests.put("system account", digest(options.effectiveSystemAccount()));
        digests.put("operators", digest(operator.operators(), operator.trustedKeys(), operator.pinnedAccounts()));
        if (operator.isEnabled()) {
            return digests; // each server fetches the accounts that it needs
        }
        digests.put(
                "accounts",
                digest(ofAccounts(
                        options,
                        account -> inOrder(
                                account.limits(), account.exports(), account.imports(), account.verifiedSender()))));
        digests.put("mappings", digest(options.mappings(), ofAccounts(options, AccountOptions::mappings)));
        digests.put(
                "users",
                digest(
                        logins.user(),
                        logins.token() != null,
                        logins.noAuthUser(),
                        logins.callout(),
                        ofUsers(
                                options,
                                user -> inOrder(user.identity(), user.connectionTypes(), user.proxyRequired()))));
        digests.put(
                "permissions",
                digest(
                        logins.defaultPermissions(),
                        ofAccounts(options, AccountOptions::defaultPermissions),
                        ofUsers(
                                options,
                                user -> user.permissions() == null
                                        ? null
                                        : inOrder(user.identity(), user.permissions()))));
        digests.put(
                "passwords",
                digest(
                        ifHashed(logins.password()),
                        ifHashed(logins.token()),
                        ofUsers(options, user -> inOrder(user.identity(), ifHashed(user.password())))));
        if (options.jetStream().enabled()) {
            digests.put("JetStream limits of accounts", digest(ofAccounts(options, AccountOptions::jetStream)));
        }
        return digests;
    }

    private static @Nullable String ifHashed(@Nullable String secret) {
        return secret == null || BCRYPT.matcher(secret).matches() ? secret : "plain";
    }

    /** Leaves out the accounts that have nothing, so that a further account is only one difference. */
    private static List<String> ofAccounts(BrokerOptions options, Function<AccountOptions, @Nullable Object> part) {
        List<String> all = new ArrayList<>();
        options.accounts().forEach((name, account) -> {
            Object value = part.apply(account);
            if (value != null && !List.of().equals(value)) {
                all.add(inOrder(name, value));
            }
        });
        return all;
    }

    private static List<String> ofUsers(BrokerOptions options, Function<UserOptions, @Nullable String> part) {
        Function<List<UserOptions>, List<String>> parts =
                users -> users.stream().map(part).filter(Objects::nonNull).toList();
        List<String> all = new ArrayList<>(parts.apply(options.authorization().users()));
        all.addAll(ofAccounts(options, account -> parts.apply(account.users())));
        return all;
    }

    private static String digest(@Nullable Object... values) {
        return hash(inOrder(values));
    }

    private static String inOrder(@Nullable Object... values) {
        return Stream.of(values).map(SharedConfiguration::text).collect(Collectors.joining(" ", "(", ")"));
    }

    /** The same in every JVM, which {@code toString} of a set or a map is not. */
    private static String text(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return text(map.entrySet().stream()
                    .map(entry -> inOrder(entry.getKey(), entry.getValue()))
                    .toList());
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream().map(SharedConfiguration::text).sorted().collect(Collectors.joining(" ", "[", "]"));
        }
        if (value instanceof Record record) {
            return inOrder(Stream.of(record.getClass().getRecordComponents())
                    .map(each -> valueOf(record, each))
                    .toArray());
        }
        return value == null ? "-" : "'" + value + "'";
    }

    private static @Nullable Object valueOf(Record record, RecordComponent component) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The records of the options are public, but " + component + " is not", e);
        }
    }

    private static String hash(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JDK lacks SHA-256, which every JDK must have", e);
        }
    }
}
