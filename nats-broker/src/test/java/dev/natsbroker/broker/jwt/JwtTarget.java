package dev.natsbroker.broker.jwt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.fuzz.FuzzTarget;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A JWT as it is, or claims that are then signed. In those, {@code @O}, {@code @A}, {@code @B} and {@code @U} stand for keys, which have a checksum. */
public final class JwtTarget implements FuzzTarget {

    private static final Instant NOW = Instant.parse("2030-01-01T12:00:00Z");

    // One key under three names, so that its signature is that of each issuer.
    private final NKey operator = NKey.generate(NKey.Type.OPERATOR, new Random(1));
    private final String account =
            NKey.generate(NKey.Type.ACCOUNT, new Random(1)).publicKey();
    private final String user = NKey.generate(NKey.Type.USER, new Random(1)).publicKey();
    private final String otherAccount =
            NKey.generate(NKey.Type.ACCOUNT, new Random(2)).publicKey();
    private final ClaimsCheck updates = new ClaimsCheck(
            new TrustedOperators(List.of(), List.of(operator.publicKey())), BrokerOptions.defaults(), 0);

    @Override
    public Stream<byte[]> seeds() {
        String ofAccount = "{'iss':'@O','sub':'@A','nats':{'type':'account','version':2,%s}}";
        String unlimited = "'limits':{'imports':-1,'exports':-1,'wildcards':true},";
        return FuzzTarget.texts(
                sign("{'iss':'@A','sub':'@U','nats':{'type':'user','version':2}}"),
                "{'iss':'@A','sub':'@U','type':'user','tags':['a'],'nats':{'src':'::1/128, 192.0.2.0/24'}}",
                "{'iss':'@O','sub':'@O','nats':{'type':'operator','version':2,'signing_keys':['@O']}}",
                "{'iss':'@O','sub':'@O','nats':{'accounts':['@A'],'version':2}}",
                "{'iss':'@A','sub':'@B','type':'activation','nats':{'subject':'a','type':'stream'}}",
                "{'iss':'@A','sub':'@U','nats':{'type':'authorization_response','version':2,'error':'no'}}",
                """
                {'iss':'@A','sub':'@U','iat':1,'exp':4000000000,'nats':{'type':'user','version':2,'subs':-1,'payload':5,
                'pub':{'allow':['a.>'],'deny':['a.b']},'sub':{'allow':['x q']},'resp':{'max':2,'ttl':1000},
                'src':['192.0.2.0/24'],'times':[{'start':'08:00:00','end':'17:00:00'}],'times_location':'Europe/Berlin'}}""",
                ofAccount.formatted("""
                'limits':{'conn':5,'tiered_limits':{'R1':{'disk_storage':-1,'streams':3}}},'revocations':{'*':5},
                'mappings':{'a.*':[{'subject':'b.$1','weight':60},{'subject':'c.{{partition(3,1)}}','weight':40}]},
                'trace':{'dest':'t','sampling':50},'tags':['a:b'],'default_permissions':{'pub':{'deny':['x']}}"""),
                ofAccount.formatted(unlimited + """
                'exports':[{'type':'service','subject':'s.*','response_type':'Stream','response_threshold':1000,
                'account_token_position':2,'service_latency':{'sampling':50,'results':'l'}}],
                'imports':[{'type':'stream','account':'@B','subject':'i.*','local_subject':'j.$1'}]"""),
                ofAccount.formatted("""
                'signing_keys':[{'kind':'user_scope','key':'@B','template':{'pub':{'allow':['{{name()}}']}}}],
                'authorization':{'auth_users':['@U'],'allowed_accounts':['@B']}"""));
    }

    @Override
    public boolean accepts(byte[] input) {
        String text = new String(input, ISO_8859_1);
        String jwt = text.startsWith("{") ? sign(text) : text;
        return Stream.of(Token.Kind.values()).anyMatch(kind -> isValid(jwt, kind));
    }

    private boolean isValid(String jwt, Token.Kind kind) {
        try {
            Token token = Token.read(jwt, kind);
            assertThat(Token.readAgain(jwt, kind)).isEqualTo(token);
            return switch (kind) {
                case ACCOUNT -> isValidUpdate(jwt);
                case USER -> mayConnect(token);
                default -> true;
            };
        } catch (InvalidTokenException e) {
            return false;
        }
    }

    private boolean isValidUpdate(String jwt) {
        try {
            updates.requireUpdate(null, jwt, account -> "");
            return true;
        } catch (InvalidClaimsException e) {
            return false;
        }
    }

    private static boolean mayConnect(Token token) {
        TokenPermissions.read(token.nats());
        TokenLimits.ofGranted(token.nats(), token.expires(), UserTimes.endOfWindow(token.nats(), NOW));
        List<String> networks = TokenLimits.networks(token.nats());
        return networks.isEmpty()
                || networks.stream().anyMatch(network -> SourceNetwork.contains(network, "192.0.2.1"));
    }

    private String sign(String claims) {
        boolean isVersion2 = claims.contains("version");
        String header = encode("{'typ':'JWT','alg':'" + (isVersion2 ? "ed25519-nkey" : "ed25519") + "'}");
        String payload = encode(claims.replace("@O", operator.publicKey())
                .replace("@A", account)
                .replace("@B", otherAccount)
                .replace("@U", user));
        String signed = isVersion2 ? header + '.' + payload : payload;
        return header + '.' + payload + '.' + encode(operator.sign(signed.getBytes(ISO_8859_1)));
    }

    private static String encode(String json) {
        return encode(json.replace('\'', '"').getBytes(ISO_8859_1));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
