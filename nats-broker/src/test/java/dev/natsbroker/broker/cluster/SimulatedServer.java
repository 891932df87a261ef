package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.SimulatedMachine;
import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ThreadCounts;
import dev.natsbroker.broker.transport.simulation.Scheduler;
import dev.natsbroker.broker.transport.simulation.SimulatedHost;
import dev.natsbroker.broker.transport.simulation.Wires;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A server of a {@link SimulatedNetwork} that keeps its addresses and its configuration when another process takes its place. */
final class SimulatedServer {
    static final int CLIENT_PORT = 4222;

    private final String name;
    private final String cluster;
    private final String address;
    private final Wires wires;
    private final Scheduler scheduler;
    private String conf = "";
    private IntUnaryOperator loops = IntUnaryOperator.identity();
    private @Nullable Running running;
    private boolean expectsWrongPasswords;

    private record Running(SimulatedHost host, SimulatedMachine machine, NatsBroker broker) {}

    SimulatedServer(String name, String cluster, String address, Wires wires) {
        this.name = name;
        this.cluster = cluster;
        this.address = address;
        this.wires = wires;
        this.scheduler = wires.scheduler();
    }

    String name() {
        return name;
    }

    String cluster() {
        return cluster;
    }

    String address() {
        return address;
    }

    /** What others name in their configuration to connect to this server. */
    String routeAddress() {
        return address + ":6222";
    }

    String gatewayAddress() {
        return address + ":7222";
    }

    String leafNodeAddress() {
        return address + ":7422";
    }

    /** Sets the configuration, but for the parts that each server has. */
    void configure(String newConf) {
        conf = newConf;
    }

    String conf() {
        return conf;
    }

    private BrokerOptions options() {
        String own = "server_name: " + name + "\nlisten: \"" + address + ":" + CLIENT_PORT + "\"\n";
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(own + conf, BrokerOptions.defaults())
                .options();
    }

    void takeLoopsFrom(ThreadCounts counts) {
        loops = counts::nextOr;
    }

    void start() {
        start(() -> {});
    }

    /** Its event loops, and all other servers, run for a second before each of its ports accepts connections. */
    void startSlowly() {
        start(() -> scheduler.pass(Duration.ofSeconds(1)));
    }

    private void start(Runnable atEachPort) {
        SimulatedHost host = wires.boot(
                name, address, loops.applyAsInt(1 + scheduler.random().nextInt(3)));
        host.whenAccepting(atEachPort);
        SimulatedMachine machine = new SimulatedMachine(host);
        running =
                new Running(host, machine, machine.start(options(), scheduler.clock(), scheduler.random(), new Log()));
    }

    boolean isRunning() {
        return running != null;
    }

    /** From now on, a rejected login does not fail the test. */
    void expectWrongPasswords() {
        expectsWrongPasswords = true;
    }

    /** Changes the configuration of the running server. */
    void reload(UnaryOperator<String> change) {
        conf = change.apply(conf);
        broker().reload(options());
    }

    void stop() {
        Running ending = Objects.requireNonNull(running);
        running = null;
        ending.machine().stop(ending.broker());
    }

    /** Ends without a word to anybody: their connections stay half open. */
    void losePower() {
        wires.unplug(Objects.requireNonNull(running).host());
        stop();
    }

    NatsBroker broker() {
        return Objects.requireNonNull(running).broker();
    }

    String id() {
        return broker().serverId();
    }

    ServersView others() {
        return Objects.requireNonNull(broker().view().servers());
    }

    /** The subjects that somebody listens to here or elsewhere, but for those of the servers themselves. */
    List<String> subjects(String account) {
        List<String> subjects = new ArrayList<>();
        Account found = Objects.requireNonNull(broker().view().accounts().find(account));
        found.interest().forEach(subscription -> subjects.add(subject(subscription)));
        subjects.removeIf(subject -> subject.startsWith("$") || subject.startsWith("_"));
        return subjects;
    }

    private static String subject(Subscription subscription) {
        return new String(subscription.subject(), StandardCharsets.US_ASCII);
    }

    @Override
    public String toString() {
        return name;
    }

    /** A server gets over its own mistakes by connecting again, so that only its log tells of them. */
    private final class Log implements ServerLog {
        private static final List<String> MISTAKES =
                List.of("Exception", "java.lang.", "Violation", "Loop detected", "Unknown Protocol");

        @Override
        public void write(Level level, String text) {
            scheduler.history().note(name, text);
            boolean isExpected = expectsWrongPasswords && text.contains("Authorization Violation");
            if (!isExpected && MISTAKES.stream().anyMatch(text::contains)) {
                scheduler.fail(name + " logs: " + text);
            }
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.TRACE;
        }
    }
}
