package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;

/** Signs the tokens of operator mode. In claims {@code '} stands for {@code "}. */
public final class Tokens {
    /** When they are signed, in seconds since 1970: long ago, for a server whose clock begins in 2026. */
    static final long SIGNED = 1_700_000_000L;

    private static final Random RANDOM = new Random(7);

    private Tokens() {}

    public static NKey key(NKey.Type type) {
        return NKey.generate(type, RANDOM);
    }

    /** A token of this type about {@code subject}. {@code more} are further claims, {@code nats} those of NATS; both may be empty. */
    public static String sign(NKey issuer, String subject, String type, String more, String nats) {
        String claims = "{'jti':'x','iat':" + SIGNED + ",'iss':'" + issuer.publicKey() + "','name':'" + type
                + "','sub':'"
                + subject + "'" + comma(more) + ",'nats':{" + nats + (nats.isEmpty() ? "" : ",") + "'type':'" + type
                + "','version':2}}";
        return signClaims(issuer, "{'typ':'JWT','alg':'ed25519-nkey'}", claims, true);
    }

    /** The same in version 1, which has its type beside {@code nats}, and whose signature leaves the header out. */
    static String signVersion1(NKey issuer, NKey subject, String type, String more, String nats) {
        String claims = "{'jti':'x','iat':" + SIGNED + ",'iss':'" + issuer.publicKey() + "','sub':'"
                + subject.publicKey() + "','type':'" + type + "'" + comma(more) + ",'nats':{" + nats + "}}";
        return signClaims(issuer, "{'typ':'jwt','alg':'ed25519'}", claims, false);
    }

    static String signClaims(NKey issuer, String header, String claims, boolean signsHeader) {
        String parts = encode(header) + '.' + encode(claims);
        String signed = signsHeader ? parts : encode(claims);
        return parts + '.' + base64(issuer.sign(signed.getBytes(StandardCharsets.US_ASCII)));
    }

    private static String comma(String more) {
        return more.isEmpty() ? "" : "," + more;
    }

    public static String operator(NKey operator, String nats) {
        return sign(operator, operator.publicKey(), "operator", "", nats);
    }

    /** An account without limits. */
    public static String account(NKey operator, NKey account, String more, String nats) {
        String limits =
                "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,'wildcards':true,'conn':-1,'leaf':-1}";
        return sign(operator, account.publicKey(), "account", more, limits + comma(nats));
    }

    /** A user without limits; the fields that {@code nats} has come after the usual ones and win. */
    public static String user(NKey issuer, NKey user, String more, String nats) {
        return sign(issuer, user.publicKey(), "user", more, "'subs':-1,'data':-1,'payload':-1" + comma(nats));
    }

    private static String encode(String json) {
        return base64(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
