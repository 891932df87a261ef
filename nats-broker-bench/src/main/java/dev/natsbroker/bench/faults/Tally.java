package dev.natsbroker.bench.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts what a round has done. Owned by the main thread. */
final class Tally {
    private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
    private final List<Long> gapsMillis = new ArrayList<>();
    private int powerCuts;
    private int powerCutsWithLoss;

    void count(Fault fault) {
        faults.merge(fault, 1, Integer::sum);
    }

    void gap(long millis) {
        gapsMillis.add(millis);
    }

    void powerCut(boolean hasLostUnsynced) {
        powerCuts++;
        powerCutsWithLoss += hasLostUnsynced ? 1 : 0;
    }

    void report() {
        Progress.say("Faults: " + faults);
        if (powerCuts > 0) {
            Progress.say(
                    powerCutsWithLoss + " of " + powerCuts + " disks without power lost a file that was not synced");
        }
        if (!gapsMillis.isEmpty()) {
            Progress.say("Longest gap in acknowledgements after a leader's kill: " + Collections.max(gapsMillis)
                    + " ms, of " + gapsMillis);
        }
    }
}
