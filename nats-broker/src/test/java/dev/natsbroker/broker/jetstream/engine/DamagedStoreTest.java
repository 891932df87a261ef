package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.engine.StoreWound.How;
import dev.natsbroker.broker.jetstream.engine.StoreWound.Kind;
import dev.natsbroker.broker.jetstream.engine.StoreWound.Place;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damage costs what was damaged, whichever file it hits, wherever and however: nothing else, and not in silence. */
class DamagedStoreTest {
    private static final int FAILURES_MAX = 20;

    @Tag("full")
    @Sweep(1)
    void shouldCostWhatWasDamagedAfterAStop(long seed) throws IOException {
        assertThat(failuresOfAllDamage(seed, false, false)).isEmpty();
    }

    @Tag("full")
    @Sweep(1)
    void shouldCostWhatWasDamagedAfterAKill(long seed) throws IOException {
        assertThat(failuresOfAllDamage(seed, true, false)).isEmpty();
    }

    @Tag("full")
    @Sweep(2)
    void shouldCostTheDamagedSectorsWhenEncrypted(long seed) throws IOException {
        assertThat(failuresOfAllDamage(seed, seed % 2 == 1, true)).isEmpty();
    }

    private static List<String> failuresOfAllDamage(long seed, boolean killed, boolean isEncrypted) throws IOException {
        List<String> failures = new ArrayList<>();
        DamagedStores stores = new DamagedStores(seed, killed, isEncrypted);
        Random random = new Random(seed);
        String name = "seed " + seed + (killed ? ", killed, " : ", stopped, ");
        for (Kind kind : Kind.values()) {
            for (How how : How.values()) {
                for (Place place : placesIn(kind, how, random)) {
                    if (failures.size() < FAILURES_MAX) {
                        damage(name, stores, kind, place, how, random, failures);
                    }
                }
            }
        }
        return failures;
    }

    /** Small files are damaged at two places, whichever. */
    private static List<Place> placesIn(Kind kind, How how, Random random) {
        List<Place> places = Arrays.asList(Place.values());
        Collections.shuffle(places, random);
        return kind.holdsRecords() && !how.isAnywhere() ? places : places.subList(0, 2);
    }

    private static void damage(
            String name, DamagedStores stores, Kind kind, Place place, How how, Random random, List<String> failures)
            throws IOException {
        SimulatedDisk disk = stores.left();
        StoreWound wound = StoreWound.make(disk, kind, place, how, random);
        if (wound != null) {
            try {
                new DamageCheck(stores, stores.isEncrypted ? wound.ofEncrypted() : wound)
                        .run(disk, random.nextBoolean());
            } catch (AssertionError | RuntimeException e) {
                failures.add(name + wound + ": " + shortened(e));
            }
        }
    }

    private static String shortened(Throwable failure) {
        String text = failure.toString().replaceAll("\\s+", " ");
        return text.substring(0, Math.min(text.length(), 500));
    }

    @Test
    void shouldKnowEachFileOfAStore() throws IOException {
        for (boolean killed : new boolean[] {false, true}) {
            SimulatedDisk disk = new DamagedStores(1, killed, false).left();
            List<Path> files = disk.files(path -> !disk.isDirectory(path));

            assertThat(files).allMatch(path -> Arrays.stream(Kind.values()).anyMatch(kind -> kind.fits(path)));
        }
    }
}
