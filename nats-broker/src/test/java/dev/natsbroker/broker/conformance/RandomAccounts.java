package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.auth.NKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A few accounts whose claims change at random, one at a time. They share few subjects, so that their imports collide and form cycles. */
public final class RandomAccounts {
    public static final int COUNT = 4;
    static final List<String> SUBJECTS = List.of("a.x", "a.y", "b.x");

    private static final List<String> KINDS = List.of("stream", "service");

    private final Random random;
    private final NKey operator;
    private final NKey operatorSigner;
    private final List<NKey> accounts;
    private final List<NKey> signers;
    private final List<NKey> users;
    private final List<Map<String, String>> claims = new ArrayList<>();
    private final String[] expiries = new String[COUNT];
    private Runnable undo = () -> {};

    public RandomAccounts(Random random) {
        this.random = random;
        this.operator = NKey.generate(NKey.Type.OPERATOR, random);
        this.operatorSigner = NKey.generate(NKey.Type.OPERATOR, random);
        this.accounts = keys(NKey.Type.ACCOUNT, COUNT);
        this.signers = keys(NKey.Type.ACCOUNT, COUNT);
        this.users = keys(NKey.Type.USER, 3);
        for (int i = 0; i < COUNT; i++) {
            claims.add(new TreeMap<>(Map.of("signing_keys", signingKeys(i), "exports", exports())));
            expiries[i] = "";
        }
    }

    private List<NKey> keys(NKey.Type type, int count) {
        return Stream.generate(() -> NKey.generate(type, random)).limit(count).toList();
    }

    public String key(int account) {
        return accounts.get(account).publicKey();
    }

    /** An account that each of the operator's JWTs trusts. */
    public String trusted(NKey account) {
        return Tokens.account(operator, account, "", "");
    }

    /** A JWT of the operator, which may or may not trust its signing key. */
    public String operator() {
        return Tokens.operator(
                operator, random.nextInt(3) == 0 ? "" : "'signing_keys':['" + operatorSigner.publicKey() + "']");
    }

    String deletion(int account) {
        return Tokens.sign(operator, operator.publicKey(), "", "", "'accounts':['" + key(account) + "']");
    }

    /** A bearer of the account's own key, of its signing key, or of the scope of that key. */
    String user(int account, long now) {
        NKey user = any(users);
        String issuer = "'issuer_account':'" + key(account) + "'";
        return switch (random.nextInt(4)) {
            case 0 -> Tokens.user(signers.get(account), user, "", issuer + ",'bearer_token':true");
            case 1 -> Tokens.sign(signers.get(account), user.publicKey(), "user", "", issuer);
            default -> Tokens.user(accounts.get(account), user, any("", "", "", expiry(now)), "'bearer_token':true");
        };
    }

    /** The JWT of an account after a change of one claim. */
    public String change(int account, long now) {
        Map<String, String> own = claims.get(account);
        Map<String, String> former = new TreeMap<>(own);
        String formerExpiry = expiries[account];
        undo = () -> {
            claims.set(account, former);
            expiries[account] = formerExpiry;
        };
        switch (random.nextInt(12)) {
            case 0 -> own.put("signing_keys", signingKeys(account));
            case 1 -> own.put("revocations", revocations(users));
            case 2 -> own.put("default_permissions", "{" + permissions() + "}");
            case 3, 4 -> own.put("limits", limits());
            case 5 -> expiries[account] = any("", "", expiry(now));
            case 6 -> own.put("mappings", any("{}", "{'a.y':[{'subject':'b.x'}]}"));
            case 7, 8 -> own.put("exports", exports());
            default -> own.put("imports", imports(account, now));
        }
        List<String> fields = new ArrayList<>();
        own.forEach((name, value) -> fields.add("'" + name + "':" + value));
        NKey issuer = random.nextInt(5) == 0 ? operatorSigner : operator;
        return Tokens.account(issuer, accounts.get(account), expiries[account], String.join(",", fields));
    }

    /** Takes back a change that a server has rejected, so that the next JWT differs from the one in effect by one claim only. */
    void undo() {
        undo.run();
    }

    private String expiry(long now) {
        return "'exp':" + (now + 1 + random.nextInt(4));
    }

    private String signingKeys(int account) {
        String key = "'" + signers.get(account).publicKey() + "'";
        String scoped = "{'kind':'user_scope','key':" + key + ",'role':'r','template':{'bearer_token':true,"
                + "'subs':-1,'data':-1,'payload':-1," + permissions() + "}}";
        return "[" + any("", key, key, scoped, scoped) + "]";
    }

    private String permissions() {
        return "'" + any("pub", "sub") + "':{'deny':['" + any(SUBJECTS) + "']}";
    }

    private String revocations(List<NKey> keys) {
        return any("{}", "{}", "{'" + any(keys).publicKey() + "':" + Tokens.SIGNED + "}");
    }

    /** Only one is set, since it would be a matter of timing which of two closes a connection. */
    private String limits() {
        String one = any(
                "'conn':" + random.nextInt(3),
                "'subs':" + (1 + random.nextInt(2)),
                "'payload':" + (1 + random.nextInt(2)),
                "'disallow_bearer':true",
                "'imports':1",
                "'leaf':0",
                "'disk_storage':" + (1 + random.nextInt(3)) * 1_000_000,
                "'mem_storage':1000000");
        return OperatedServer.limits(one).substring("'limits':".length());
    }

    private String exports() {
        List<String> all = new ArrayList<>();
        for (String kind : KINDS) {
            for (String subject : any(List.of(
                    List.of("a.*"), List.of("a.*", "b.x"), List.of("a.x", "b.x"), List.of("a.*", "a.x", "b.x")))) {
                all.add("{'name':'e','type':'" + kind + "','subject':'" + subject + "','token_req':"
                        + (random.nextInt(3) == 0) + ",'revocations':" + revocations(accounts) + "}");
            }
        }
        return all.toString();
    }

    private String imports(int importer, long now) {
        return IntStream.range(0, random.nextInt(4))
                .mapToObj(i -> imported(importer, random.nextInt(COUNT), now))
                .toList()
                .toString();
    }

    private String imported(int importer, int exporter, long now) {
        String kind = any("stream", "stream", "service");
        String subject = any("a.x", "a.x", any(SUBJECTS));
        String activation = Tokens.sign(
                any(accounts.get(exporter), signers.get(exporter)),
                key(importer),
                "activation",
                any("", "", expiry(now), "'nbf':" + (now + 2)),
                "'subject':'" + subject + "','kind':'" + kind + "','issuer_account':'" + key(exporter) + "'");
        return "{'name':'i','type':'" + kind + "','account':'" + key(exporter) + "','subject':'" + subject
                + "','local_subject':'" + any(subject, subject, any(SUBJECTS)) + "','token':'"
                + any("", activation, activation) + "'}";
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
