package dev.natsbroker.bench.faults;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A fault that {@link Saboteur} can inject into a cluster. */
enum Fault {
    /** {@code kill -9}, then a restart with the same disk. */
    KILL_LEADER,
    /** {@code kill -9}, then a restart with the same disk. */
    KILL_MAJORITY,
    /** {@code kill -9}, then a restart with the same disk. */
    KILL_ALL,
    /** SIGSTOP for a minority. */
    PAUSE,
    /** A partition between a minority and the majority; clients reach both. */
    HALVES,
    /** Like {@code HALVES}, in one direction. */
    ONE_WAY,
    /** A partition in which one server reaches both sides. */
    BRIDGE,
    /** One server's disk is full. */
    FULL_DISK,
    /** The leader's file system is frozen for 4 to 12 s. */
    HANGING_DISK,
    /** Up to a third of a stopped server's replica files get a flipped bit, are truncated or are deleted. */
    DAMAGED_FILES,
    /** All servers stop, and different messages are corrupted on each. */
    DAMAGE_EVERYWHERE,
    /** A server returns with its name and without its data. */
    EMPTY_DISK,
    /**
     * A server's store is copied while it is paused or killed. It runs for some seconds, then restarts on the copy; in half of the cases the others
     * restart first.
     */
    OLD_DISK,
    /** A server is killed, removed, and replaced by one with another name. */
    REPLACED_SERVER,
    /** Each server in turn enters lame duck mode and restarts. */
    ROLLING_RESTART,
    /** {@code kill -9}, then ext4 is shut down without flushing its cache or journal. The server restarts with a new boot id. */
    POWER_CUT_ONE,
    /** {@code kill -9}, then ext4 is shut down without flushing its cache or journal. The server restarts with a new boot id. */
    POWER_CUT_ALL,
    /** A server returns after 20 to 40 s, or with an empty disk, over a link limited to three times the write rate. */
    SLOW_RETURN,
    /** Like {@code SLOW_RETURN}, with two more faults during the catch-up. */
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
