package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.Tokens;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The accounts of a {@link Deployment}, in nats.conf or in operator mode, where an account's name is its key. Each has one user. */
final class TestAccounts implements AccountClient.Login {
    private static final String LIMITS = "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,"
            + "'wildcards':true,'conn':-1,'leaf':-1,'mem_storage':-1,'disk_storage':-1,'streams':-1,'consumer':-1}";

    private final boolean isOperated;
    private final NKey operator = Tokens.key(NKey.Type.OPERATOR);
    private final Map<String, NKey> keys = new HashMap<>();
    private final Map<String, String> byUser = new TreeMap<>();
    private String system = "SYS";

    TestAccounts(boolean isOperated) {
        this.isOperated = isOperated;
    }

    /** Adds the user's account, or renames it. */
    void put(String user, String account) {
        byUser.put(user, account);
    }

    void remove(String user) {
        byUser.remove(user);
    }

    void renameSystemAccount(String name) {
        system = name;
    }

    /** The name under which the servers know the user's account. */
    String nameOf(String user) {
        String account = Objects.requireNonNull(byUser.get(user));
        return isOperated ? keyOf(account).publicKey() : account;
    }

    private NKey keyOf(String account) {
        return keys.computeIfAbsent(account, name -> Tokens.key(NKey.Type.ACCOUNT));
    }

    String configuration() {
        return isOperated ? withOperator() : withPasswords();
    }

    private String withPasswords() {
        return byUser.entrySet().stream()
                .map(user -> "'%s' { jetstream: enabled, users: [{ user: %s, password: %2$s }] }\n"
                        .formatted(user.getValue(), user.getKey()))
                .collect(Collectors.joining("", "accounts {\n", system + " {}\n}\nsystem_account: " + system + "\n"));
    }

    /** Only the operator's token names the system account. */
    private String withOperator() {
        String token =
                Tokens.operator(operator, "'system_account':'" + keyOf(system).publicKey() + "'");
        return byUser.values().stream()
                .map(account -> preloaded(account, LIMITS))
                .collect(Collectors.joining(
                        "",
                        "operator: " + token + "\nresolver: MEMORY\nresolver_preload {\n",
                        preloaded(system, "") + "}\n"));
    }

    private String preloaded(String account, String claims) {
        return keyOf(account).publicKey() + ": " + Tokens.account(operator, keyOf(account), "", claims) + "\n";
    }

    @Override
    public AccountClient at(int port, String user) throws IOException, InterruptedException {
        if (!isOperated) {
            return AccountClient.of(port, user);
        }
        NKey account = keyOf(Objects.requireNonNull(byUser.get(user)));
        return AccountClient.ofBearer(
                port, Tokens.user(account, Tokens.key(NKey.Type.USER), "", "'bearer_token':true"));
    }
}
