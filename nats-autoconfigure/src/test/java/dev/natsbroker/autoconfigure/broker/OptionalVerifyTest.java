package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.TlsOptions;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code verify: optional} as a property. */
class OptionalVerifyTest {
    private static final String FILES = "cert-file: c, key-file: k";

    @ParameterizedTest
    @CsvSource({"true, optional, false, true", "optional, true, true, false"})
    void shouldLetTheSourceWithHigherPrecedenceDecide(
            String lower, String higher, boolean isRequired, boolean isOptional) {
        TlsOptions tls = Objects.requireNonNull(BrokerYaml.read(
                        BrokerYaml.source("tls: {" + FILES + ", verify: " + lower + "}"),
                        BrokerYaml.source("tls.verify: " + higher))
                .tls());

        assertThat(tls.verify()).isEqualTo(isRequired);
        assertThat(tls.verifyOptional()).isEqualTo(isOptional);
    }

    @Test
    void shouldRefuseItWhereACertificateIsRequired() {
        assertThatThrownBy(() -> BrokerYaml.read("tls: {" + FILES + ", verify: optional, verify-and-map: true}"))
                .hasMessageContaining("nats.broker.tls.verify is optional");
        assertThatThrownBy(() -> BrokerYaml.read("cluster.tls: {" + FILES + ", verify: optional}"))
                .hasMessageContaining("nats.broker.cluster.tls.verify is optional");
    }
}
