package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.UserOptions;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stands for the options that decide whom an auth callout is asked about, and what it is told: the configured logins and the server's tags. While
 * they stay the same, its answers hold.
 *
 * @param digest small enough to compare for each connection, however many users there are
 */
public record CalloutLogins(String digest) {
    public static CalloutLogins of(BrokerOptions options) {
        MessageDigest sha256 = sha256();
        Stream.concat(Stream.of(settingsOf(options)), usersOf(options).sorted())
                .forEach(line -> sha256.update((line + '\n').getBytes(StandardCharsets.UTF_8)));
        return new CalloutLogins(HexFormat.of().formatHex(sha256.digest()));
    }

    private static String settingsOf(BrokerOptions options) {
        TlsOptions tls = options.tls();
        return Arrays.asList(
                        options.identity().tags(),
                        options.authorization().callout(),
                        tls != null && tls.verify(),
                        tls != null && tls.verifyAndMap(),
                        loginOf(options.authorization()),
                        loginOf(options.webSocket().authorization()),
                        loginOf(options.mqtt().authorization()))
                .toString();
    }

    private static String loginOf(AuthorizationOptions port) {
        return Arrays.asList(port.user(), port.password(), port.token(), port.noAuthUser(), port.proxyRequired())
                .toString();
    }

    private static Stream<String> usersOf(BrokerOptions options) {
        return Stream.concat(
                usersOf(BrokerOptions.GLOBAL_ACCOUNT, options.authorization().users()),
                options.accounts().values().stream().flatMap(account -> usersOf(account.name(), account.users())));
    }

    private static Stream<String> usersOf(String account, List<UserOptions> users) {
        return users.stream()
                .map(user -> Arrays.asList(
                                account, user.identity(), user.password(), user.connectionTypes(), user.proxyRequired())
                        .toString());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK has no SHA-256", e);
        }
    }
}
