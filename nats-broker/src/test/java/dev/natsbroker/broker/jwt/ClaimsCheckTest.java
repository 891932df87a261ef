package dev.natsbroker.broker.jwt;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.conformance.Tokens;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClaimsCheckTest {

    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'mappings':{'a':[{'subject':'b','weight':60},{'subject':'c','weight':60}]}",
                "'mappings':{'a':[{'subject':'b.$1'}]}"
            })
    void shouldRejectAnUpdateWithAMappingThatCannotBeUsed(String claims) {
        ClaimsCheck check = new ClaimsCheck(
                new TrustedOperators(List.of(), List.of(OPERATOR.publicKey())), BrokerOptions.defaults(), 0);
        String update = Tokens.account(OPERATOR, Tokens.key(NKey.Type.ACCOUNT), "", claims);

        assertThatThrownBy(() -> check.requireUpdate(null, update, account -> ""))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
