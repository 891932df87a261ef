package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafUser;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link PortPolicy} of each port from the options, as nats-server does:
 *
 * <pre>
 * connection   users                        single user, token     no_auth_user           verify_and_map
 * client       the server's                 the server's           the server's           tls
 * WebSocket    the server's                 its own, else server's its own, else server's websocket.tls
 * MQTT         the server's                 its own, else server's its own, else server's mqtt.tls, also over WebSocket
 * console      the server's                 the server's           the server's           console.tls, else inherited
 * leaf node    its own, and nothing else;
 *              without any, the server's    the server's           that of its transport  leafnodes.tls
 * </pre>
 */
final class PortPolicies {
    private final BrokerOptions options;
    private final AuthorizationOptions server;
    private final UserTable users;

    /** @throws IllegalArgumentException when permissions are invalid */
    PortPolicies(BrokerOptions options) {
        this.options = options;
        this.server = options.authorization();
        this.users = new UserTable(usersOfServer(options), mappingTypes(options));
    }

    /** @throws IllegalArgumentException when permissions or a {@code no_auth_user} are invalid */
    List<PortPolicy> all() {
        WebSocketOptions web = options.webSocket();
        AuthorizationOptions ofWeb = web.enabled() ? overriddenBy(web.authorization()) : server;
        List<PortPolicy> all = new ArrayList<>(List.of(
                ofClients(ConnectionType.STANDARD, options.tls(), server),
                ofClients(ConnectionType.WEBSOCKET, web.tls(), ofWeb),
                ofLeafNodes(ConnectionType.LEAFNODE, options.leafNodes().tls(), server.noAuthUser()),
                ofLeafNodes(ConnectionType.LEAFNODE_WS, web.tls(), ofWeb.noAuthUser())));
        if (options.mqtt().enabled()) {
            all.addAll(ofMqtt(ofWeb));
        }
        return all;
    }

    /**
     * The console has the rules of the client port. What the {@code websocket} block grants does not apply to it, but if that block has rules
     * of its own, the console admits nobody anonymously.
     */
    PortPolicy ofConsole() {
        PortPolicy policy = consoleRules();
        // The WebSocket port may be reachable only through a proxy that authenticates such users.
        return policy.mapsCertificates() ? policy : policy.withUsers(users.withoutPasswordlessOfOtherPorts());
    }

    private PortPolicy consoleRules() {
        TlsOptions tls = options.consoleTls();
        PortPolicy likeClients = ofClients(ConnectionType.WEBSOCKET, tls, server);
        AuthorizationOptions ofWeb = overriddenBy(options.webSocket().authorization());
        if (likeClients.admitsAnonymous() && options.webSocket().enabled() && !ofWeb.equals(server)) {
            return ofClients(
                    ConnectionType.WEBSOCKET,
                    tls,
                    ofWeb.toBuilder().noAuthUser(null).required(true).build());
        }
        return likeClients;
    }

    /** Whether each login under this policy takes a secret in CONNECT. An auth callout may admit anybody. */
    boolean requiresSecret(PortPolicy policy) {
        ConfiguredUser single = policy.singleUser();
        return !policy.admitsAnonymous()
                && !policy.mapsCertificates()
                && !users.hasUserWithoutPassword()
                && (single == null || !single.password().isEmpty())
                && server.callout() == null
                && isEmpty(server.operator().defaultSentinel());
    }

    /** The server's rules as a port's block overrides them. An emptied block does not open its port to the server's {@code no_auth_user}. */
    private AuthorizationOptions overriddenBy(AuthorizationOptions port) {
        AuthorizationOptions.Builder rules = server.toBuilder().required(server.required() || port.required());
        if (port.user() != null || port.token() != null || port.noAuthUser() != null) {
            rules.user(port.user())
                    .password(port.password())
                    .token(port.token())
                    .noAuthUser(port.noAuthUser());
        } else if (port.required()) {
            rules.noAuthUser(null);
        }
        return rules.build();
    }

    /** Unlike in nats-server, an open MQTT port does not open a WebSocket port that requires authentication. */
    private List<PortPolicy> ofMqtt(AuthorizationOptions ofWeb) {
        TlsOptions tls = options.mqtt().tls();
        AuthorizationOptions rules = overriddenBy(options.mqtt().authorization());
        PortPolicy direct = ofClients(ConnectionType.MQTT, tls, rules);
        boolean isOpen = direct.openAccount() != null || direct.noAuthUser() == ConfiguredUser.IMPLICIT;
        return List.of(
                direct,
                withUsersOfServer(
                        ConnectionType.MQTT_WS,
                        maps(tls),
                        PinnedKeys.of(options.webSocket().tls()),
                        isOpen ? ofWeb : rules,
                        BrokerOptions.GLOBAL_ACCOUNT));
    }

    private PortPolicy ofClients(ConnectionType type, @Nullable TlsOptions tls, AuthorizationOptions rules) {
        return withUsersOfServer(type, maps(tls), PinnedKeys.of(tls), rules, BrokerOptions.GLOBAL_ACCOUNT);
    }

    /** @param transport the TLS of the socket, which for a WebSocket is not that of the leaf node port */
    private PortPolicy ofLeafNodes(ConnectionType type, @Nullable TlsOptions transport, @Nullable String noAuthUser) {
        LeafNodeOptions leafs = options.leafNodes();
        boolean maps = maps(leafs.tls());
        if (leafs.users().isEmpty()) {
            AuthorizationOptions rules = server.toBuilder()
                    .noAuthUser(leafs.authRequired() ? null : noAuthUser)
                    .required(server.required() || leafs.authRequired())
                    .build();
            return withUsersOfServer(type, maps, PinnedKeys.of(transport), rules, accountOrDefault(leafs.account()));
        }
        UserTable own =
                new UserTable(leafs.users().stream().map(this::userOf).toList(), maps ? Set.of(type) : Set.of());
        return new PortPolicy(type, own, true, maps, PinnedKeys.of(transport), null, null, null, null);
    }

    private PortPolicy withUsersOfServer(
            ConnectionType type, boolean maps, PinnedKeys pinned, AuthorizationOptions rules, String account) {
        String user = rules.user();
        String token = rules.token();
        boolean saysNothing = user == null
                && token == null
                && !rules.required()
                && rules.callout() == null
                && !rules.operator().isEnabled();
        ConfiguredUser noAuthUser =
                saysNothing && hasImplicitUser(rules) ? ConfiguredUser.IMPLICIT : requireUser(rules.noAuthUser());
        boolean isOpen = saysNothing && noAuthUser == null && !users.hasNames() && !users.hasNkeys();
        return new PortPolicy(
                type,
                users,
                false,
                maps,
                pinned,
                isEmpty(user)
                        ? null
                        : ConfiguredUser.withSecret(
                                Objects.requireNonNull(user), rules.password(), rules.proxyRequired()),
                isEmpty(token) ? null : ConfiguredUser.withSecret(UserIdentity.REDACTED, token, rules.proxyRequired()),
                noAuthUser,
                isOpen ? account : null);
    }

    /** Defining only system account users does not lock out other clients, as long as no other authorization is configured. */
    private boolean hasImplicitUser(AuthorizationOptions rules) {
        // The comparison comes last because linking the equals of a record adds 10 ms to startup.
        return options.hasOnlySystemAccount() && rules.equals(AuthorizationOptions.defaults());
    }

    private @Nullable ConfiguredUser requireUser(@Nullable String name) {
        if (name == null || name.isEmpty()) {
            return null;
        }
        if (!users.hasNames() && !users.hasNkeys()) {
            throw new IllegalArgumentException(
                    "no_auth_user: \"" + name + "\" present, but users/nkeys are not defined");
        }
        ConfiguredUser user = users.named(name) == null ? users.withNkey(name) : users.named(name);
        if (user == null) {
            throw new IllegalArgumentException("no_auth_user: \"" + name
                    + "\" not present as user or nkey in authorization block or account configuration");
        }
        return user;
    }

    private ConfiguredUser userOf(LeafUser user) {
        String name = accountOrDefault(user.account());
        AccountOptions account = options.accounts().get(name);
        return ConfiguredUser.of(user.user(), name, account == null ? null : account.defaultPermissions());
    }

    private static List<ConfiguredUser> usersOfServer(BrokerOptions options) {
        List<ConfiguredUser> all = new ArrayList<>();
        AuthorizationOptions authorization = options.authorization();
        for (UserOptions user : authorization.users()) {
            all.add(ConfiguredUser.of(user, BrokerOptions.GLOBAL_ACCOUNT, authorization.defaultPermissions()));
        }
        for (AccountOptions account : options.accounts().values()) {
            for (UserOptions user : account.users()) {
                all.add(ConfiguredUser.of(user, account.name(), account.defaultPermissions()));
            }
        }
        return all;
    }

    /** The kinds of connections for which a port maps certificates to the server's users. */
    private static Set<ConnectionType> mappingTypes(BrokerOptions options) {
        Set<ConnectionType> types = EnumSet.noneOf(ConnectionType.class);
        if (maps(options.tls())) {
            types.add(ConnectionType.STANDARD);
        }
        if (options.webSocket().enabled() && maps(options.webSocket().tls()) || maps(options.consoleTls())) {
            types.add(ConnectionType.WEBSOCKET);
        }
        if (options.mqtt().enabled() && maps(options.mqtt().tls())) {
            types.add(ConnectionType.MQTT);
            if (options.webSocket().enabled()) {
                types.add(ConnectionType.MQTT_WS);
            }
        }
        LeafNodeOptions leafs = options.leafNodes();
        if (leafs.port() != 0 && leafs.users().isEmpty() && maps(leafs.tls())) {
            types.add(ConnectionType.LEAFNODE);
            if (options.webSocket().enabled()) {
                types.add(ConnectionType.LEAFNODE_WS);
            }
        }
        return types;
    }

    private static boolean maps(@Nullable TlsOptions tls) {
        return tls != null && tls.verifyAndMap();
    }

    private static String accountOrDefault(@Nullable String name) {
        return Objects.requireNonNullElse(name, BrokerOptions.GLOBAL_ACCOUNT);
    }

    private static boolean isEmpty(@Nullable String text) {
        return text == null || text.isEmpty();
    }
}
