package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader has applied what may never be committed. Once deposed it drops its stores, and loads them from its checkpoint and the log. */
@Tag("full")
@Seeded
class DeposedLeaderTest {

    private final SharedGroup group = new SharedGroup(Seeds.or(1), 3, 4_000);
    private final World world = group.world;
    private final SimulatedClient client = group.client;
    private String old = group.leaderOf("s");

    /** The old leader applies messages that it cannot commit, and comes back as a follower. */
    private void depose(Runnable meanwhile) {
        world.cutOff.add(old);
        for (int i = 0; i < 3; i++) {
            client.publish("s", client.inbox("", answer -> {}), "in doubt");
        }
        world.runFor(Duration.ofSeconds(6));
        world.cutOff.clear();
        meanwhile.run();
        assertThat(group.leaderOf("s")).isNotEqualTo(old);
    }

    private int deposeAndLeadAgain() {
        depose(() -> {});
        int messages = messages();
        group.lead("s", old);
        return messages;
    }

    private int messages() {
        return group.info("s").at("/state/messages").asInt();
    }

    private void createConsumer(String more) {
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit','ack_wait':3600000000000"
                        + more + "}}",
                any -> true);
    }

    private String pull() {
        List<Heard> answers = client.gather(
                "$JS.API.CONSUMER.MSG.NEXT.s.c", "1", answer -> !answer.reply().isEmpty());
        return answers.get(answers.size() - 1).payload();
    }

    @Test
    void shouldGoOnWithStreamsAndConsumers() {
        group.fill("s", 1, 40, 0);
        createConsumer("");
        assertThat(pull()).isEqualTo("message-1;");
        world.runFor(Duration.ofSeconds(1));

        int messages = deposeAndLeadAgain();

        assertThat(messages()).isEqualTo(messages).isBetween(40, 43);
        assertThat(group.info("s").at("/state/consumer_count").asInt()).isEqualTo(1);
        assertThat(pull()).isEqualTo("message-2;");
        group.fill("s", messages + 1, messages + 1, 0);
        world.runFor(Duration.ofSeconds(10));
        assertThat(world.servers.values())
                .extracting(SimulatedServer::storedBytes)
                .containsOnly(group.info("s").at("/state/bytes").asLong());
        assertThat(world.faults).isEmpty();
    }

    @Test
    void shouldDeliverToSubscribersAgain() {
        List<Heard> pushed = new ArrayList<>();
        String inbox = client.inbox("", pushed::add);
        world.servers
                .values()
                .forEach(server -> server.account
                        .interest()
                        .add(new Subscription(
                                (message, subscription, batch) -> true,
                                inbox.getBytes(StandardCharsets.UTF_8),
                                null,
                                new byte[] {'2'})));
        createConsumer(",'deliver_subject':'" + inbox + "'");
        group.fill("s", 1, 1, 0);
        int next = deposeAndLeadAgain() + 1;
        world.runFor(Duration.ofSeconds(2));
        pushed.clear();

        group.fill("s", next, next, 0);

        world.runFor(Duration.ofSeconds(2));
        assertThat(pushed).extracting(Heard::payload).containsExactly("message-" + next + ";");
    }

    @Test
    void shouldLeaveTheOtherStreamsOfItsServerAlone() {
        List<String> others = List.of("m1", "m2", "m3");
        for (String name : others) {
            client.insist("STREAM.CREATE." + name, "{'name':'" + name + "','storage':'memory'}", any -> true);
            group.fill(name, 1, 1, 0);
        }
        if (others.stream().map(group::leaderOf).noneMatch(old::equals)) { // a server with a wrong clock gets none
            old = group.leaderOf("m1");
            group.lead("s", old);
        }

        depose(() -> others.forEach(name -> group.fill(name, 2, 2, 0)));

        others.forEach(name -> group.fill(name, 3, 3, 0));
    }

    @Test
    void shouldBeServedByTheOthersWhileItCannotReadItsFiles() {
        group.fill("s", 1, 40, 100);
        SimulatedDisk disk = world.servers.get(old).disk;
        disk.failReads(path -> path.toString().contains("cluster"));

        depose(() -> world.runFor(Duration.ofSeconds(2)));

        int next = messages() + 1;
        group.fill("s", next, next, 0);
        assertThat(world.faults).isNotEmpty().allMatch(fault -> fault.startsWith(old));
        disk.failReads(path -> false);
        group.lead("s", old);
        assertThat(group.client.sequencesAt(old, "s")).hasSize(next);
    }

    @Test
    void shouldSurviveALossOfPowerAfterwards() {
        group.fill("s", 1, 5, 0);
        int next = deposeAndLeadAgain() + 1;
        group.fill("s", next, next, 0);

        List.copyOf(world.servers.keySet()).forEach(server -> group.restart(server, true));

        group.lead("s", old);
        assertThat(group.client.sequencesAt(old, "s")).hasSize(next);
        assertThat(world.faults).isEmpty();
    }

    @Test
    void shouldKeepWhatWasAcknowledgedThroughManyTerms() {
        int last = 0;
        for (int round = 0; round < 6; round++) {
            group.fill("s", last + 1, last + 5, 0);
            last = deposeAndLeadAgain();
            assertThat(last).isGreaterThanOrEqualTo(5 * (round + 1));
        }

        for (String server : world.servers.keySet()) {
            assertThat(group.client.sequencesAt(server, "s")).hasSize(last);
        }
    }

    /** By the time of its commits alone, this leader would deliver for another second. */
    @Test
    void shouldDeliverOnlyWithinTheLeaseOfItsLogWhereCommitsAreSlow() {
        createConsumer("");
        world.commitDelay = Duration.ofSeconds(4);
        List<Heard> acks = new ArrayList<>();
        for (int i = 1; i <= 2; i++) {
            int count = i;
            client.publish("s", client.inbox("", acks::add), "slow");
            assertThat(world.runUntil(Duration.ofSeconds(20), () -> acks.size() == count))
                    .isTrue();
        }
        world.runFor(AdversarialGroup.LEASE.plusMillis(10));
        List<Heard> delivered = new ArrayList<>();

        client.publish("$JS.API.CONSUMER.MSG.NEXT.s.c", client.inbox("", delivered::add), "1");

        assertThat(world.runUntil(Duration.ofSeconds(3), () -> !delivered.isEmpty()))
                .isFalse();
        assertThat(world.runUntil(Duration.ofSeconds(10), () -> !delivered.isEmpty()))
                .isTrue();
        assertThat(delivered).extracting(Heard::payload).containsExactly("slow");
    }
}
