package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.transport.ExpectedServer;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps one connection to any of several servers: the configured ones, and those that were discovered. After a failed attempt or a lost
 * connection it dials the next one. Owned by the dialer's event loop, unless a method says otherwise.
 */
public abstract class ServerPool implements Dialer.Target {
    private final List<ServerUrl> configured;
    private final Dialer dialer;
    private volatile List<ServerUrl> urls;
    private volatile ServerUrl current;
    private volatile long postponedNanos;
    private boolean isConnected;

    /** A pool that dials {@code configured} in this order; see {@link DialerFactory#create} for the delay. */
    @SuppressWarnings("this-escape") // the dialer only keeps the reference
    protected ServerPool(List<ServerUrl> configured, DialerFactory dialers, long delayNanos, boolean hasBackoff) {
        this.configured = List.copyOf(configured);
        this.urls = this.configured;
        this.current = configured.get(0);
        this.dialer = dialers.create(delayNanos, hasBackoff, this);
    }

    /** Logs that attempt number {@code attempts} to reach {@link #url} has failed. Returns whether to try again. */
    protected abstract boolean reportFailure(int attempts, String why);

    /** Starts and stops the attempts. */
    public final Dialer dialer() {
        return dialer;
    }

    /** The server of the current connection or attempt. Any thread. */
    public final ServerUrl url() {
        return current;
    }

    /** What the certificate of {@link #url} must contain. Any thread. */
    public final ExpectedServer expected() {
        return ExpectedServer.at(current.host(), configured);
    }

    /** The configured servers, then the discovered ones. Any thread. */
    protected final List<ServerUrl> urls() {
        return urls;
    }

    /** Replaces the discovered servers, and returns those that are new. Any thread. */
    protected final List<ServerUrl> replaceDiscovered(List<ServerUrl> discovered) {
        List<ServerUrl> before = urls;
        List<ServerUrl> all = new ArrayList<>(configured);
        for (ServerUrl url : discovered) {
            if (all.stream().noneMatch(known -> known.isAt(url))) {
                all.add(url);
            }
        }
        urls = List.copyOf(all);
        return all.stream().filter(url -> !before.contains(url)).toList();
    }

    /** Sets the delay of the next reconnect, once. Any thread. */
    public final void postpone(long nanos) {
        postponedNanos = nanos;
    }

    /** Called when the socket is open. */
    public final void opened() {
        isConnected = true;
    }

    /** The connection has closed: dials the next server after the delay. */
    public final void reconnect() {
        isConnected = false;
        advance();
        long delay = postponedNanos;
        postponedNanos = 0;
        if (delay > 0) {
            dialer.start(delay);
        } else {
            dialer.restart();
        }
    }

    @Override
    public final String host() {
        return current.host();
    }

    @Override
    public final int port() {
        return current.port();
    }

    @Override
    public final boolean isConnected() {
        return isConnected;
    }

    @Override
    public final boolean failed(int attempts, String why) {
        boolean retries = reportFailure(attempts, why);
        advance();
        return retries;
    }

    private void advance() {
        List<ServerUrl> all = urls;
        current = all.get((all.indexOf(current) + 1) % all.size());
    }
}
