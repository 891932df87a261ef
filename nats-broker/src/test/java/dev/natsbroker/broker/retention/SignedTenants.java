package dev.natsbroker.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.Tokens;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Pushes, uses, changes and deletes accounts on a cluster in operator mode. */
final class SignedTenants implements AutoCloseable {
    private static final String JETSTREAM = "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,"
            + "'wildcards':true,'conn':-1,'leaf':-1,'mem_storage':-1,'disk_storage':-1,'streams':-1,'consumer':-1}";

    private final NKey operator = Tokens.key(NKey.Type.OPERATOR);
    private final NKey system = Tokens.key(NKey.Type.ACCOUNT);
    private final NKey provider = Tokens.key(NKey.Type.ACCOUNT);
    private final Fleet fleet;
    private final Connection admin;
    private final Connection service;

    SignedTenants(Path folder) {
        fleet = new Fleet(folder, this::conf);
        admin = connect(fleet.server(0), system);
        Await.success(() -> "all servers listen", () -> answersTo("LIST", "", Duration.ofSeconds(1)));
        push(provider, "'exports':[{'subject':'help','type':'service'},{'subject':'news','type':'stream'}]");
        service = connect(fleet.server(1), provider);
        service.createDispatcher(request -> service.publish(request.getReplyTo(), request.getData()))
                .subscribe("help");
    }

    Fleet fleet() {
        return fleet;
    }

    private String conf(Path own) {
        return """
                operator: %s
                system_account: %2$s
                authorization { timeout: 60 }
                resolver { type: full, dir: '%4$s', allow_delete: true, hard_delete: true }
                resolver_preload { %2$s: %3$s }
                """.formatted(
                        Tokens.operator(operator, ""),
                        system.publicKey(),
                        Tokens.account(operator, system, "", ""),
                        own.resolve("jwt"));
    }

    /** Goes through the life of one account for each name. */
    void visit(List<String> names) {
        String imports = "'imports':[{'account':'%1$s','subject':'help','type':'service','share':true},"
                        .formatted(provider.publicKey())
                + "{'account':'%1$s','subject':'news','type':'stream'}]".formatted(provider.publicKey());
        List<NKey> accounts = new ArrayList<>();
        for (String name : names) {
            NKey account = Tokens.key(NKey.Type.ACCOUNT);
            accounts.add(account);
            push(account, imports);
            Api.use(connect(fleet.server(accounts.size()), account), client -> {
                client.subscribe("news");
                Api.request(client, "help", name);
                push(account, JETSTREAM + ",'description':'" + name + "'," + imports);
                Api.call(client, "STREAM.CREATE." + name, "{'name':'" + name + "'}");
                Api.call(client, "STREAM.DELETE." + name, "");
            });
        }
        fleet.reload();
        fleet.monitor();
        String keys = accounts.stream().map(NKey::publicKey).collect(Collectors.joining("','", "['", "']"));
        ask("DELETE", Tokens.sign(operator, operator.publicKey(), "", "", "'accounts':" + keys));
    }

    private void push(NKey account, String claims) {
        ask("UPDATE", Tokens.account(operator, account, "", claims));
    }

    /** Returns when each server has confirmed the change. */
    private void ask(String endpoint, String token) {
        assertThat(Await.success(() -> "the answers to " + endpoint, () -> answersTo(endpoint, token, Await.LIMIT)))
                .allMatch(answer -> answer.contains("\"code\":200"));
    }

    private List<String> answersTo(String endpoint, String body, Duration timeout) throws InterruptedException {
        Subscription inbox = admin.subscribe(admin.createInbox());
        try {
            admin.publish("$SYS.REQ.CLAIMS." + endpoint, inbox.getSubject(), body.getBytes(StandardCharsets.US_ASCII));
            List<String> answers = new ArrayList<>();
            while (answers.size() < Fleet.SERVERS) {
                Message answer = Objects.requireNonNull(inbox.nextMessage(timeout), "an answer of each server");
                answers.add(new String(answer.getData(), StandardCharsets.UTF_8));
            }
            return answers;
        } finally {
            inbox.unsubscribe();
        }
    }

    private static Connection connect(NatsBroker server, NKey account) {
        NKey user = Tokens.key(NKey.Type.USER);
        return Api.connect(server.clientUri(), Options.builder().authHandler(new AuthHandler() {
            @Override
            public byte[] sign(byte[] nonce) {
                return user.sign(nonce);
            }

            @Override
            public char[] getID() {
                return user.publicKey().toCharArray();
            }

            @Override
            public char[] getJWT() {
                return Tokens.user(account, user, "", "").toCharArray();
            }
        }));
    }

    @Override
    public void close() {
        try (fleet) {
            Api.close(admin);
            Api.close(service);
        }
    }
}
