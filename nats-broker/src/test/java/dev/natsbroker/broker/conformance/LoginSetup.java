package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.LoginModel.Change;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import dev.natsbroker.broker.transport.TlsFiles;

/** The configurations of {@link LoginModel}. Each opens all ports. */
enum LoginSetup {
    OPEN,
    ONLY_A_TIMEOUT,
    OPEN_WITH_LEAF_ACCOUNT,
    OPEN_WITH_EMPTY_BLOCKS_OF_PORTS,
    EMPTY_BLOCK,
    EMPTY_USERS,
    EMPTY_TOKEN,
    TOKEN,
    USERS,
    ACCOUNTS,
    GUEST_WITHOUT_WEBSOCKET,
    GUEST_OF_WEBSOCKET,
    GUEST_WITH_EMPTY_BLOCKS_OF_PORTS,
    SYSTEM_ONLY,
    SYSTEM_ONLY_WITH_EMPTY_USERS,
    SYSTEM_ONLY_WITH_A_TIMEOUT,
    SYSTEM_ONLY_WITH_LEAF_USER,
    SECRET_FOR_EACH_PORT,
    CERTIFICATES_OF_CLIENTS,
    CERTIFICATES_OF_WEBSOCKET,
    CERTIFICATES_OF_LEAF_NODES,
    CERTIFICATES_OF_LEAF_NODES_BY_WEBSOCKET,
    CERTIFICATES_AND_ONE_LEAF_USER,
    CALLOUT,
    CALLOUT_WITH_GUEST,
    OPERATOR;

    static final NKey TENANT = Tokens.key(NKey.Type.ACCOUNT);
    static final NKey USER = Tokens.key(NKey.Type.USER);
    static final String USER_JWT = Tokens.user(TENANT, USER, "", "");
    /** The subject that {@link Change#RESTRICT} takes away. */
    static final String PROBE = "probe";

    private static final NKey OPERATOR_KEY = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);

    boolean hasCallout() {
        return this == CALLOUT || this == CALLOUT_WITH_GUEST;
    }

    boolean hasTls(Port port) {
        return switch (this) {
            case CERTIFICATES_OF_CLIENTS -> port == Port.CLIENT;
            case CERTIFICATES_OF_WEBSOCKET -> port.isWebSocket();
            case CERTIFICATES_OF_LEAF_NODES -> port == Port.LEAF;
            case CERTIFICATES_OF_LEAF_NODES_BY_WEBSOCKET, CERTIFICATES_AND_ONE_LEAF_USER -> port != Port.CLIENT;
            default -> false;
        };
    }

    /** The text of nats.conf after the change. */
    String conf(Change change) {
        return String.join(
                "\n",
                ofServer(change),
                "websocket { listen: \"127.0.0.1:-1\", " + (hasTls(Port.WEBSOCKET) ? "" : "no_tls: true, ")
                        + ofWebSocket() + " }",
                "leafnodes { listen: \"127.0.0.1:-1\", " + ofLeafNodes() + " }\n");
    }

    private String ofServer(Change change) {
        boolean isRevoked = change == Change.REVOKE;
        String denied = change == Change.RESTRICT ? PROBE : "other";
        String rights = "permissions { publish { deny: " + denied + " } }";
        String alice = "{ user: alice, password: " + (isRevoked ? "changed" : "secret") + ", " + rights + " }";
        String token = "authorization { token: " + (isRevoked ? "changed" : "right") + " }";
        String open = isRevoked ? token : "";
        String system = "accounts { SYS { users: [ " + alice + " ] } }\nsystem_account: SYS\n";
        String guest = "{ user: guest, password: guest, " + rights;
        String certified =
                "{ user: \"CN=south\" }" + (isRevoked ? "" : ", { user: \"alice@nats.example\", " + rights + " }");
        String callout = "authorization { timeout: 20, auth_callout { issuer: " + CalloutService.ISSUER.publicKey()
                + ", account: AUTH, auth_users: [ auth ] } }\n"
                + "accounts { AUTH { users: [ { user: auth, password: auth }, { user: guest, password: guest } ] }, A {}, B {} }\n";
        return switch (this) {
            case OPEN, OPEN_WITH_EMPTY_BLOCKS_OF_PORTS -> open;
            case ONLY_A_TIMEOUT -> isRevoked ? token : "authorization { timeout: 20 }";
            case OPEN_WITH_LEAF_ACCOUNT -> "accounts { B {} }\n" + open;
            case EMPTY_BLOCK -> "authorization {}";
            case EMPTY_USERS -> "authorization { users: [] }";
            case EMPTY_TOKEN -> "authorization { token: \"\" }";
            case TOKEN, SECRET_FOR_EACH_PORT -> token;
            case USERS -> "authorization { users: [ " + alice + " ] }";
            case ACCOUNTS, CERTIFICATES_AND_ONE_LEAF_USER -> accounts(alice, "");
            case GUEST_WITHOUT_WEBSOCKET ->
                accounts(alice, guest + ", allowed_connection_types: [ STANDARD, LEAFNODE ] }") + "no_auth_user: guest";
            case GUEST_OF_WEBSOCKET -> accounts(alice, guest + " }");
            case GUEST_WITH_EMPTY_BLOCKS_OF_PORTS -> accounts(alice, guest + " }") + "no_auth_user: guest";
            case SYSTEM_ONLY, SYSTEM_ONLY_WITH_LEAF_USER -> system;
            case SYSTEM_ONLY_WITH_EMPTY_USERS -> system + "authorization { users: [] }";
            case SYSTEM_ONLY_WITH_A_TIMEOUT -> system + "authorization { timeout: 0 }";
            case CERTIFICATES_OF_CLIENTS -> accounts(alice, certified) + tls("verify_and_map");
            case CERTIFICATES_OF_WEBSOCKET, CERTIFICATES_OF_LEAF_NODES, CERTIFICATES_OF_LEAF_NODES_BY_WEBSOCKET ->
                accounts(alice, certified);
            case CALLOUT -> callout;
            case CALLOUT_WITH_GUEST -> callout + "no_auth_user: guest";
            case OPERATOR -> operator(isRevoked, denied);
        };
    }

    private String ofWebSocket() {
        return switch (this) {
            case OPEN_WITH_EMPTY_BLOCKS_OF_PORTS, GUEST_WITH_EMPTY_BLOCKS_OF_PORTS -> "authorization { token: \"\" }";
            case GUEST_OF_WEBSOCKET -> "no_auth_user: guest";
            case SECRET_FOR_EACH_PORT -> "authorization { user: page, password: page }";
            case CERTIFICATES_OF_WEBSOCKET -> tls("verify_and_map");
            default -> hasTls(Port.WEBSOCKET) ? tls("verify") : "";
        };
    }

    private String ofLeafNodes() {
        return switch (this) {
            case OPEN_WITH_LEAF_ACCOUNT -> "authorization { account: B }";
            case OPEN_WITH_EMPTY_BLOCKS_OF_PORTS, GUEST_WITH_EMPTY_BLOCKS_OF_PORTS -> "authorization { users: [] }";
            case SYSTEM_ONLY_WITH_LEAF_USER -> "authorization { user: edge, password: edge, account: SYS }";
            case SECRET_FOR_EACH_PORT -> "authorization { users: [ { user: edge, password: edge } ] }";
            case CERTIFICATES_AND_ONE_LEAF_USER ->
                "authorization { user: edge, password: edge, account: B }, " + tls("verify_and_map");
            default -> hasTls(Port.LEAF) ? tls("verify_and_map") : "";
        };
    }

    private static String accounts(String ofA, String ofB) {
        return "accounts { A { users: [ " + ofA + " ] }, B { users: [ " + ofB + " ] } }\n";
    }

    /**
     * With an EC key, because RSA makes each handshake slow without the optimizing compiler.
     *
     * @param check {@code verify} or {@code verify_and_map}
     */
    static String tls(String check) {
        return "tls { " + check + ": true, timeout: 20, cert_file: '" + TlsFiles.path("server-ec.pem")
                + "', key_file: '" + TlsFiles.path("server-ec-key.pem") + "', ca_file: '" + TlsFiles.path("ca.pem")
                + "' }";
    }

    private static String operator(boolean isRevoked, String denied) {
        String claims = "'default_permissions':{'pub':{'deny':['" + denied + "']}}"
                + (isRevoked ? ",'revocations':{'*':" + Tokens.SIGNED + "}" : "");
        return String.join(
                "\n",
                "operator: " + Tokens.operator(OPERATOR_KEY, ""),
                "system_account: " + SYSTEM.publicKey(),
                "resolver: MEMORY",
                "resolver_preload {",
                SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR_KEY, SYSTEM, "", ""),
                TENANT.publicKey() + ": " + Tokens.account(OPERATOR_KEY, TENANT, "", claims),
                "}");
    }
}
