package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.ResolverLimits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens of accounts that change with a reload, while clients stay connected, and operator mode beside other options. */
class OperatorReloadTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final NKey OTHER = Tokens.key(NKey.Type.USER);

    private static BrokerOptions options(String claims) {
        OperatorOptions operator = new OperatorOptions(
                List.of(),
                List.of(OPERATOR.publicKey()),
                Map.of(ACCOUNT.publicKey(), Tokens.account(OPERATOR, ACCOUNT, "", claims)),
                null,
                null,
                false,
                null,
                null,
                Set.of(),
                ResolverLimits.DEFAULTS);
        return BrokerOptions.builder()
                .listen(listen -> listen.host("127.0.0.1").port(-1))
                .authorization(authorization -> authorization.operator(operator))
                .build();
    }

    private static RawClient connect(NatsBroker broker, NKey user) {
        String token = Tokens.user(ACCOUNT, user, "", "'bearer_token':true");
        return RawClient.connect(broker.port(), "\"jwt\":\"" + token + "\"").expectSilenceUntilPong();
    }

    @Test
    void shouldTurnAwayOnlyThoseWhomTheAccountRevokes() {
        try (NatsBroker broker = NatsBroker.start(options(""))) {
            // given
            RawClient revoked = connect(broker, USER);
            RawClient kept = connect(broker, OTHER);

            // when
            broker.reload(options("'revocations':{'" + USER.publicKey() + "':" + Tokens.SIGNED + "}"));

            // then
            assertThat(revoked.readLine()).isEqualTo("-ERR 'User Authentication Revoked'");
            revoked.expectClosed();
            kept.expectSilenceUntilPong();
            revoked.close();
            kept.close();
        }
    }

    /** Accounts belong to different people: what one of them gets wrong must not harm the others. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "'mappings':{'a.*':[{'subject':'b.$9','weight':50}]}",
                "'mappings':{'a':[{'subject':'b','weight':500}]}",
                "'exports':[{'subject':'a..b','type':'stream'},{'subject':'x','type':'service','account_token_position':3}]",
                "'exports':[{'subject':'s','type':'service','response_type':'Stream','service_latency':{'sampling':1,'results':'r'}}]",
                "'imports':[{'subject':'x','account':'nobody','type':'stream'},{'subject':'x','account':'','type':'service'}]",
                "'imports':'nonsense','exports':7,'limits':[],'signing_keys':{'a':1}",
                "'default_permissions':{'pub':{'allow':['a..b']}}"
            })
    void shouldServeOthersWhateverOneAccountGetsWrong(String wrong) {
        NKey bad = Tokens.key(NKey.Type.ACCOUNT);
        OperatorOptions operator = new OperatorOptions(
                List.of(),
                List.of(OPERATOR.publicKey()),
                Map.of(
                        ACCOUNT.publicKey(), Tokens.account(OPERATOR, ACCOUNT, "", ""),
                        bad.publicKey(), Tokens.account(OPERATOR, bad, "", wrong)),
                null,
                null,
                false,
                null,
                null,
                Set.of(),
                ResolverLimits.DEFAULTS);

        try (NatsBroker broker = NatsBroker.start(options("").toBuilder()
                .authorization(authorization -> authorization.operator(operator))
                .build())) {
            connect(broker, USER).close();
        }
    }

    @Test
    void shouldTakeOverADefaultSentinel() {
        try (NatsBroker broker = NatsBroker.start(options(""))) {
            OperatorOptions before = broker.options().authorization().operator();
            String sentinel = Tokens.user(ACCOUNT, USER, "", "'bearer_token':true");

            broker.reload(options("").toBuilder()
                    .authorization(authorization -> authorization.operator(new OperatorOptions(
                            before.operators(),
                            before.trustedKeys(),
                            before.accounts(),
                            null,
                            null,
                            false,
                            sentinel,
                            null,
                            Set.of(),
                            ResolverLimits.DEFAULTS)))
                    .build());

            RawClient.connect(broker.port()).expectSilenceUntilPong().close();
        }
    }

    @Test
    void shouldReloadTheOptionsInForce() {
        try (NatsBroker broker = NatsBroker.start(options(""))) {
            RawClient client = connect(broker, USER);

            broker.reload(broker.options().toBuilder()
                    .limits(limits -> limits.maxPayloadBytes(1000))
                    .build());

            client.expectSilenceUntilPong();
            client.close();
        }
    }

    @Test
    void shouldRejectConfiguredAccountsBesideSignedOnes() {
        BrokerOptions both =
                options("").toBuilder().account(AccountOptions.of("APP")).build();

        assertThatThrownBy(() -> NatsBroker.start(both))
                .hasMessage("operators do not allow Accounts to be configured directly");
    }
}
