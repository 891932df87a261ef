package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.SYSTEM;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Which claims nats-server 2.15.1 refuses in an update of an account. {@code @} stands for the key of another account. */
class InvalidClaimsTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final List<String> INVALID = List.of(
            "'exports':[{'type':'stream','subject':'a..b'}]",
            "'exports':[{'type':'stream','subject':''}]",
            "'exports':[{'subject':'a'}]",
            "'exports':[null]",
            "'exports':[{'type':'stream','subject':'a','allow_trace':true}]",
            "'exports':[{'type':'stream','subject':'a','response_type':'Stream'}]",
            "'exports':[{'type':'stream','subject':'a','response_threshold':1}]",
            "'exports':[{'type':'service','subject':'a','response_type':'stream'}]",
            "'exports':[{'type':'service','subject':'a','response_threshold':-1}]",
            "'exports':[{'type':'service','subject':'a','service_latency':{'sampling':101,'results':'r'}}]",
            "'exports':[{'type':'service','subject':'a','service_latency':{'sampling':1,'results':'r.*'}}]",
            "'exports':[{'type':'stream','subject':'a.*','account_token_position':1}]",
            "'exports':[{'type':'stream','subject':'a.*','account_token_position':3}]",
            "'exports':[{'type':'stream','subject':'a.b'},{'type':'stream','subject':'a.>'}]",
            "'exports':[{'type':'service','subject':'a'},{'type':'service','subject':'a'}]",
            "'imports':[{'account':'@','type':'stream','subject':'a b'}]",
            "'imports':[{'account':'@','type':'stream','subject':'a','share':true}]",
            "'imports':[{'account':'@','type':'service','subject':'a','allow_trace':true}]",
            "'imports':[{'type':'stream','subject':'a'}]",
            "'imports':[{'account':'@','type':'stream','subject':'a','local_subject':'b','to':'c'}]",
            "'imports':[{'account':'@','type':'stream','subject':'a.*','local_subject':'b'}]",
            "'imports':[{'account':'@','type':'stream','subject':'a.*','local_subject':'b.$2'}]",
            "'imports':[{'account':'@','type':'stream','subject':'a.>','local_subject':'b'}]",
            "'imports':[{'account':'@','type':'service','subject':'a.*','local_subject':'b.$1'},{'account':'@','type':'service','subject':'b.c'}]",
            "'signing_keys':['x']",
            "'signing_keys':[{'kind':'user_scope','key':'x'}]",
            "'default_permissions':{'pub':{'deny':['a q']}}",
            "'default_permissions':{'sub':{'allow':['a q r']}}",
            "'authorization':{'auth_users':['@']}",
            "'authorization':{'allowed_accounts':['@']}",
            "'authorization':{'xkey':'@'}");
    private static final List<String> VALID = List.of(
            "'exports':[{'type':'stream','subject':'a.>'},{'type':'service','subject':'a.b'}]",
            "'exports':[{'type':'stream','subject':'a.*'},{'type':'stream','subject':'*.b'}]",
            "'exports':[{'type':'service','subject':'a.*','account_token_position':2,'response_type':'Chunked'}]",
            "'exports':[{'type':'service','subject':'a','service_latency':{'sampling':'headers','results':'r'}}]",
            "'imports':[{'account':'@','type':'stream','subject':'a.*.*.>','local_subject':'$2.$1.>'}]",
            "'imports':[{'account':'@','type':'service','subject':'a','local_subject':'b'},{'account':'@','type':'service','subject':'a','local_subject':'c'}]",
            "'imports':[{'account':'@','type':'stream','subject':'a.>'},{'account':'@','type':'stream','subject':'a.b'}]",
            "'signing_keys':['@']",
            "'default_permissions':{'sub':{'allow':['a q']}}");

    @TempDir
    private Path folder;

    private static JsonNode answerTo(OperatedServer operated, String claims) {
        String token = Tokens.account(OPERATOR, ACCOUNT, "", claims.replace("@", SYSTEM.publicKey()));
        return operated.system().ask("$SYS.REQ.CLAIMS.UPDATE", token).json();
    }

    @Test
    void shouldRejectInvalidClaimsAndKeepTheAccount() {
        try (OperatedServer operated = new OperatedServer(full(folder), ACCOUNT)) {
            assertThat(INVALID).allSatisfy(claims -> {
                JsonNode error = answerTo(operated, claims + ",'revocations':{'*':" + Tokens.SIGNED + "}")
                        .path("error");

                assertThat(error.path("description").asString(""))
                        .startsWith("jwt validation failed - validation errors: [");
                assertThat(error.path("account").asString("")).isEqualTo(ACCOUNT.publicKey());
            });
            operated.logIn(ACCOUNT);
        }
    }

    @Test
    void shouldTakeValidClaims() {
        try (OperatedServer operated = new OperatedServer(full(folder))) {
            assertThat(VALID).allMatch(claims -> answerTo(operated, claims).has("data"));
        }
    }
}
