package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.CertificateExpiry;
import dev.natsbroker.broker.monitoring.TlsPort;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The expiry of each port's certificate file. A port without one has the value NaN, since a reload may add it. */
record CertificateMeters(BrokerView view, MeterRegistry registry) {
    void bind() {
        List.of(TlsPort.values()).forEach(this::bind);
    }

    private void bind(TlsPort port) {
        CertificateExpiry expiry = new CertificateExpiry(view);
        Gauge.builder(
                        "nats.broker.certificate.expiry.seconds",
                        view,
                        broker -> secondsUntil(expiry.of(port)))
                .description("Time until the certificate of a port expires")
                .tag("port", port.label())
                .register(registry);
    }

    private double secondsUntil(@Nullable Instant notAfter) {
        return notAfter == null
                ? Double.NaN
                : Duration.between(view.now(), notAfter).toSeconds();
    }
}
