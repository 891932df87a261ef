package dev.natsbroker.bench.faults;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A fault that {@link Saboteur} can inject into a cluster. */
enum Fault {
    KILL_LEADER,
    KILL_MAJORITY,
    KILL_ALL,
    PAUSE,
    HALVES,
    ONE_WAY,
    BRIDGE,
    FULL_DISK,
    HANGING_DISK,
    DAMAGED_FILES,
    DAMAGE_EVERYWHERE,
    EMPTY_DISK,
    OLD_DISK,
    REPLACED_SERVER,
    ROLLING_RESTART,
    POWER_CUT_ONE,
    POWER_CUT_ALL,
    SLOW_RETURN,
    OVERLAPPING;

    static Fault named(String name) {
        return Stream.of(values())
                .filter(fault -> fault.toString().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("There is no fault \"" + name + "\": use " + List.of(values())));
    }

    /** Whether the fault needs ext4 and cannot be injected on a tmpfs. */
    boolean needsExt4() {
        return this == HANGING_DISK || this == POWER_CUT_ONE || this == POWER_CUT_ALL;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
