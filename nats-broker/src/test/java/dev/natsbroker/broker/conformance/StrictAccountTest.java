package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which keys of an account may sign its users and activations. */
@Tag("full")
class StrictAccountTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SIGNING = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SCOPED = Tokens.key(NKey.Type.ACCOUNT);
    private static final String OF_ACCOUNT = "'issuer_account':'" + ACCOUNT.publicKey() + "'";

    @AutoClose
    private OperatedServer operated;

    @BeforeEach
    void start(@TempDir Path folder) {
        assumeFalse(TestServer.isReference(), "nats-server before 2.15.4 ignores the claim");
        operated = new OperatedServer(OperatedServer.full(folder));
    }

    /** Naming its own key as a signing key does not get around the claim. */
    private static String keys(boolean isStrict) {
        return "'strict_signing_key_usage':%s,'signing_keys':['%s','%s',{'kind':'user_scope','key':'%s'}]"
                .formatted(isStrict, SIGNING.publicKey(), ACCOUNT.publicKey(), SCOPED.publicKey());
    }

    @Test
    void shouldKeepOnlyTheUsersOfSigningKeys() {
        operated.push(ACCOUNT, keys(false));
        RawClient ofOwnKey = operated.logIn(ACCOUNT);
        RawClient ofSigningKey = operated.logIn(Tokens.user(SIGNING, USER, "", OF_ACCOUNT));

        operated.push(ACCOUNT, keys(true));

        ofOwnKey.expect("-ERR 'Authorization Violation'\r\n");
        operated.knock(Tokens.user(ACCOUNT, USER, "", "")).expect("-ERR 'Authorization Violation'\r\n");
        ofSigningKey.expectSilenceUntilPong();
        operated.logIn(Tokens.user(SIGNING, USER, "", OF_ACCOUNT));
    }

    @ParameterizedTest
    @CsvSource({"own,false,true", "signing,true,true", "own,true,false", "scoped,false,false"})
    void shouldTakeAnActivationOnlyFromAKeyThatSignsForTheAccount(String key, boolean isStrict, boolean isValid) {
        NKey importer = Tokens.key(NKey.Type.ACCOUNT);
        NKey signer = key.equals("own") ? ACCOUNT : key.equals("signing") ? SIGNING : SCOPED;
        String activation = Tokens.sign(
                signer, importer.publicKey(), "activation", "", "'subject':'news','kind':'stream'," + OF_ACCOUNT);
        operated.push(
                ACCOUNT,
                keys(isStrict)
                        + ",'exports':[{'subject':'news','type':'stream','token_req':true},{'subject':'done','type':'stream'}]");
        operated.push(
                importer,
                "'imports':[{'subject':'news','type':'stream','account':'%s','token':'%s'},{'subject':'done','type':'stream','account':'%1$s'}]"
                        .formatted(ACCOUNT.publicKey(), activation));
        RawClient reader = operated.logIn(importer).send("SUB * 1\r\n").expectSilenceUntilPong();

        operated.logIn(Tokens.user(SIGNING, USER, "", OF_ACCOUNT)).send("PUB news 0\r\n\r\nPUB done 0\r\n\r\n");

        assertThat(reader.readLine()).startsWith(isValid ? "MSG news" : "MSG done");
    }
}
