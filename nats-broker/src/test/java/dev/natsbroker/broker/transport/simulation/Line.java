package dev.natsbroker.broker.transport.simulation;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A TCP connection, which a test may cut or hold up. */
public final class Line {
    private final Wires wires;
    private final SimulatedChannel caller;
    private final SimulatedChannel called;
    private final Pipe forth;
    private final Pipe back;
    private boolean isHeld;

    Line(Wires wires, SimulatedHost from, LoopContext loop, SimulatedHost to, int port) {
        this.wires = wires;
        this.caller = new SimulatedChannel(this, from, loop, wires.freePort());
        this.called = new SimulatedChannel(this, to, to.anyLoop(), port);
        this.forth = new Pipe(wires, this, caller, called);
        this.back = new Pipe(wires, this, called, caller);
    }

    void open(Network.Caller dialer, SocketListener.Acceptor acceptor) {
        caller.handTo(dialer::connected);
        called.handTo(acceptor);
    }

    /** The address that was dialed. */
    public InetSocketAddress target() {
        return called.localAddress0();
    }

    /** Whether it is between these two addresses, whoever has dialed. */
    public boolean joins(String one, String other) {
        return ends().map(end -> end.host().address()).toList().containsAll(List.of(one, other));
    }

    Stream<SimulatedChannel> ends() {
        return Stream.of(caller, called);
    }

    Pipe from(SimulatedChannel writer) {
        return writer.equals(caller) ? forth : back;
    }

    /** Loses what is on its way. Each end learns of it after its own time. */
    public void cut(Duration untilCallerKnows, Duration untilCalledKnows) {
        back.reset(untilCallerKnows.toNanos());
        forth.reset(untilCalledKnows.toNanos());
    }

    /** Lets nothing through until {@link Wires#heal}. */
    public void hold() {
        isHeld = true;
    }

    void release() {
        isHeld = false;
        wake();
    }

    void wake() {
        wires.scheduler().wake(forth);
        wires.scheduler().wake(back);
    }

    boolean isBlocked() {
        return isHeld || wires.separates(caller.host().address(), called.host().address());
    }

    @Override
    public String toString() {
        return forth.toString();
    }
}
