package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.pages.CertificateExpiry;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The expiry of each port's certificate file. A port without one has the value NaN, since a reload may add it. */
record CertificateMeters(BrokerView view, MeterRegistry registry) {
    void bind() {
        bind("client", BrokerOptions::tls);
        bind("websocket", options -> options.webSocket().tls());
        bind("mqtt", options -> options.mqtt().tls());
        bind("console", options -> options.console().tls());
        bind("cluster", options -> options.cluster().tls());
        bind("gateway", options -> options.gateway().tls());
        bind("leafnode", options -> options.leafNodes().tls());
    }

    private void bind(String port, Function<BrokerOptions, @Nullable TlsOptions> tls) {
        CertificateExpiry expiry = new CertificateExpiry();
        Gauge.builder(
                        "nats.broker.certificate.expiry.seconds",
                        view,
                        broker -> secondsUntil(expiry.of(tls.apply(broker.options()))))
                .description("Time until the certificate of a port expires")
                .tag("port", port)
                .register(registry);
    }

    private double secondsUntil(@Nullable Instant notAfter) {
        return notAfter == null
                ? Double.NaN
                : Duration.between(view.now(), notAfter).toSeconds();
    }
}
