package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.transport.Certificates;

/** A TLS block, with its certificates as they were at the start or the last reload. */
public record LoadedTls(TlsOptions options, Certificates certificates) {}
