package dev.natsbroker.broker.runtime;

import java.util.List;
import java.util.SplittableRandom;

/**
 * The numbers of event loops or lanes with which the servers of a simulation start. Seeds from {@link Seeds#FIRST_VARIED} on draw them for each start,
 * from a generator of their own. Lower seeds keep the usual numbers, and so their histories. Owned by the simulation's thread.
 */
public final class ThreadCounts {

    private static final List<Integer> CHOICES = List.of(1, 2, 4, 8);
    private static final int DRAWN = 11;

    private final List<Integer> drawn;
    private int starts;

    /** @param what is counted, for the line that is printed with the seed */
    public ThreadCounts(long seed, String what) {
        this.drawn = seed < Seeds.FIRST_VARIED
                ? List.of()
                : new SplittableRandom(~seed)
                        .ints(DRAWN, 0, CHOICES.size())
                        .mapToObj(CHOICES::get)
                        .toList();
        if (isVaried()) {
            System.out.println("seed " + seed + ": the " + what + " of each start, in turn: " + drawn);
        }
    }

    public boolean isVaried() {
        return !drawn.isEmpty();
    }

    /** The number for the next start of a server. */
    public int nextOr(int usual) {
        return isVaried() ? drawn.get(starts++ % DRAWN) : usual;
    }
}
