package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.Deadline;
import dev.natsbroker.broker.jetstream.engine.DeliveryCheck;
import dev.natsbroker.broker.runtime.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import tools.jackson.databind.JsonNode;

/**
 * Faults that are not whole: while a majority can write, each request succeeds within a bound that follows from the time of a sync. However
 * often a message was sent, each replica has it once, and a consumer delivers it once.
 */
@Tag("full")
class ProgressSimulationTest {

    private static final Duration FAILOVER = Duration.ofSeconds(10);
    private static final Duration FAULT = Duration.ofSeconds(40);
    private static final Duration CLIENT_RETRY = Duration.ofSeconds(1);

    /** A commit that is lost, three syncs for an election, and three commits. */
    private static final int SYNCS_TO_PUBLISH = 7;

    /** The same in the meta group and in the stream's, and a read in each. */
    private static final int SYNCS_TO_CREATE = 16;

    private enum Fault {
        ONE_SLOW_DISK,
        ALL_DISKS_SLOW,
        SLOW_DISKS_AND_A_KILL,
        PAUSES,
        FLAPPING_LINKS,
        FLAPPING_LINK,
        UNHEARD,
        DEAF,
        ONE_WAY_LINK,
        READ_ONLY_DISK,
        JUMPING_CLOCK
    }

    private SharedGroup group;
    private World world;
    private Duration syncTime = Duration.ZERO;
    private boolean isHealed;
    private int published;

    @Sweep(value = 11, first = 0)
    void shouldStoreEachMessageInTime(long seed) {
        Fault fault = Fault.values()[(int) (seed % Fault.values().length)];
        group = new SharedGroup(seed, 3, 4_000);
        world = group.world;
        SimulatedServer victim = world.servers.get(
                world.random.nextInt(4) > 0 ? group.leaderOf("s") : world.any(group.followersOf("s")));
        world.tell(fault + " at " + victim.name);

        inject(fault, victim);
        for (long began = world.nanoTime(); !world.hasPassed(FAULT, began); ) {
            publish(fault);
            world.runFor(Duration.ofMillis(world.random.nextInt(1_000)));
        }
        request(
                fault,
                SYNCS_TO_CREATE,
                "$JS.API.CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c'}}",
                info -> info.has("config"));
        heal(victim);
        publish(fault);

        assertComplete();
        assertDeliveredOnce();
        assertThat(world.faults)
                .filteredOn(line -> fault != Fault.READ_ONLY_DISK || !line.startsWith(victim.name))
                .isEmpty();
    }

    private void inject(Fault fault, SimulatedServer victim) {
        String name = victim.name;
        String peer = world.any(world.servers.keySet().stream()
                .filter(each -> !each.equals(name))
                .toList());
        switch (fault) {
            case ONE_SLOW_DISK -> slowDown(List.of(name));
            case ALL_DISKS_SLOW -> slowDown(world.servers.keySet());
            case SLOW_DISKS_AND_A_KILL -> {
                slowDown(world.servers.keySet());
                world.after(Duration.ofSeconds(10), Runnable::run, victim::kill);
            }
            case PAUSES -> alternate(() -> victim.pause(world.random.nextLong(4_000_000_000L)), () -> {});
            case FLAPPING_LINKS -> alternate(() -> world.cutOff.add(name), world.cutOff::clear);
            case FLAPPING_LINK ->
                alternate(
                        () -> world.loses = (from, to) -> !from.equals(peer) && !to.equals(peer),
                        () -> world.loses = (from, to) -> false);
            case UNHEARD -> world.loses = (from, to) -> from.equals(name);
            case DEAF -> world.loses = (from, to) -> to.equals(name);
            case ONE_WAY_LINK -> world.loses = (from, to) -> from.equals(name) && to.equals(peer);
            case READ_ONLY_DISK -> makeReadOnly(victim);
            case JUMPING_CLOCK ->
                alternate(() -> victim.clockError = Duration.ofHours(world.random.nextInt(-3, 4)), () -> {});
        }
    }

    private void slowDown(Iterable<String> servers) {
        syncTime = Duration.ofMillis(world.any(List.of(600, 1_500, 5_000, 5_000)));
        servers.forEach(server -> world.syncTimes.put(server, syncTime));
    }

    private void makeReadOnly(SimulatedServer server) {
        world.readOnly.add(server.name);
        server.disk.failWrites(any -> true);
        server.disk.failDeletes(any -> true);
    }

    private void alternate(Runnable now, Runnable next) {
        if (!isHealed) {
            now.run();
            world.after(Duration.ofMillis(world.random.nextInt(200, 4_000)), Runnable::run, () -> alternate(next, now));
        }
    }

    private void heal(SimulatedServer victim) {
        isHealed = true;
        world.syncTimes.clear();
        world.cutOff.clear();
        world.readOnly.clear();
        world.loses = (from, to) -> false;
        victim.disk.failWrites(any -> false);
        victim.disk.failDeletes(any -> false);
        if (!victim.isAlive()) {
            group.restart(victim.name, false);
        }
    }

    private void publish(Fault fault) {
        int number = ++published;
        request(fault, SYNCS_TO_PUBLISH, "s", "text", ack -> ack.path("seq").asInt() == number);
    }

    /** Repeats it with the same message id; a late answer counts. */
    private void request(Fault fault, int syncs, String subject, String body, Predicate<JsonNode> isSuccess) {
        Duration bound = FAILOVER.plus(syncTime.multipliedBy(syncs));
        AtomicBoolean hasSucceeded = new AtomicBoolean();
        for (long began = world.nanoTime(); !hasSucceeded.get(); ) {
            assertThat(world.hasPassed(bound, began))
                    .withFailMessage(() -> fault + ": " + subject + " took over " + bound + ", after\n"
                            + String.join("\n", world.story))
                    .isFalse();
            group.client.ask(
                    subject,
                    List.of("Nats-Msg-Id: " + published),
                    body,
                    answer ->
                            hasSucceeded.compareAndSet(false, !answer.hasStatus(503) && isSuccess.test(answer.json())));
            world.runUntil(CLIENT_RETRY, hasSucceeded::get);
        }
    }

    private void assertDeliveredOnce() {
        List<Long> delivered = new ArrayList<>();
        Deadline deadline = new Deadline(FAILOVER, world::nanoTime, () -> {
            group.client.ask("$JS.API.CONSUMER.MSG.NEXT.s.c", List.of(), "{'batch':1000,'no_wait':true}", answer -> {
                if (!answer.reply().isEmpty()) {
                    delivered.add(DeliveryCheck.sequenceOf(answer.reply()));
                }
            });
            world.runFor(CLIENT_RETRY);
        });
        deadline.await("the delivery of the last message", () -> delivered.contains((long) published));
        assertThat(delivered)
                .isEqualTo(LongStream.rangeClosed(1, published).boxed().toList());
    }

    private void assertComplete() {
        world.runFor(FAILOVER);
        group.cluster.awaitHealth();
        for (String server : world.servers.keySet()) {
            assertThat(group.client.sequencesAt(server, "s"))
                    .as(server)
                    .isEqualTo(LongStream.rangeClosed(1, published).boxed().toList());
        }
    }
}
