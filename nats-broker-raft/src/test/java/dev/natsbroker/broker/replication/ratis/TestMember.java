package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.disk.DegradedDisk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.LogOwner;
import dev.natsbroker.broker.replication.OperatorLog;
import dev.natsbroker.broker.replication.ServerBudget;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server of a {@link TestGroup}, with its disk and the lines that it has logged. */
final class TestMember extends LogOwner implements OperatorLog {

    final List<String> lines = new CopyOnWriteArrayList<>();
    /** The lines about its own terms as the leader, which any test may cause; not among {@link #lines}. */
    final List<String> leaderChanges = new CopyOnWriteArrayList<>();

    final DegradedDisk.Faults faults = new DegradedDisk.Faults();
    final LogBudgets budgets = new LogBudgets(() -> new ServerBudget(ServerBudget.USUAL_GROUPS));
    SimulatedDisk disk;

    TestMember(String name, long seed) {
        super(name);
        this.disk = new SimulatedDisk(seed);
    }

    boolean hasLogged(String text) {
        return lines.stream().anyMatch(line -> line.contains(text));
    }

    @Override
    public void write(Level level, String text) {
        (text.contains(" led by this server ") ? leaderChanges : lines).add(text);
        if (text.contains("cannot trust its log") && log != null) {
            leaveInvariants();
        }
    }

    @Override
    public String toString() {
        return super.toString() + " " + lines + leaderChanges + "\n";
    }
}
