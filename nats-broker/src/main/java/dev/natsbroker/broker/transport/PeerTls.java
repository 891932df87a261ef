package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.TlsCandidate;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.channel.Channel;

/** Mutual TLS between two servers, either of which may initiate the connection. The handshake comes first. Thread-safe. */
public final class PeerTls {
    private final TlsSetup accepting;
    private final TlsDialer connecting;

    /**
     * Loads the configured certificates and keys.
     *
     * @throws TlsSetupException if something is missing, unreadable or invalid
     */
    public PeerTls(TlsOptions options, BrokerClock clock, ServerLog log) {
        this.accepting = TlsSetup.ofPeers(options, clock, log);
        this.connecting = new TlsDialer(options, clock, accepting.nativePeers());
    }

    /** Awaits the handshake of an inbound connection; {@code peer} must already be in the pipeline. */
    public void accept(Channel channel, TlsCandidate peer, Timers timers) {
        TlsGate.before(channel, accepting, peer, timers).open();
    }

    /** Starts the handshake of an outbound connection; {@code peer} must already be in the pipeline. */
    public void connect(Channel channel, ExpectedServer server, int port, TlsCandidate peer) {
        connecting.connect(channel, server, port, true, peer);
    }
}
