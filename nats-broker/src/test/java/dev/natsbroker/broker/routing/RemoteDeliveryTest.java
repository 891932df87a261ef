package dev.natsbroker.broker.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.PartitionGroups;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The shares of queue groups are those that nats-server 2.15.1 gives to clients, routes and leaf nodes. */
class RemoteDeliveryTest {
    /** Another server; shows the queue groups that it is asked to serve with each message. */
    private static final class Link implements LinkSink {
        private final ConnectionKind kind;
        private final List<String> received = new ArrayList<>();

        Link(ConnectionKind kind) {
            this.kind = kind;
        }

        @Override
        public ConnectionKind kind() {
            return kind;
        }

        @Override
        public boolean takesFrom(MessageSource source, boolean directed) {
            return kind != ConnectionKind.ROUTE || source.kind() != ConnectionKind.ROUTE || directed;
        }

        @Override
        public boolean forward(Message message, MessageSource source, QueueNames queues, DeliveryBatch batch) {
            StringBuilder names = new StringBuilder();
            for (int i = 0; i < queues.count(); i++) {
                names.append(' ').append(text(queues.name(i)));
            }
            received.add(text(message.subjectBuffer()) + names);
            return true;
        }
    }

    /** A client, or a full one that takes nothing. */
    private static final class Client implements MessageSink {
        private final boolean full;
        private int received;

        Client(boolean full) {
            this.full = full;
        }

        @Override
        public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
            received += full ? 0 : 1;
            return !full;
        }
    }

    private final Account account = new Account("A", false);
    private final Router router = new Router(new DeliveryBatch(0, () -> {}), new Random(20_261_222));
    private final MatchCache matchCache = router.cacheOf(account);
    private final Client client = new Client(false);
    private final Link receivers = new Link(ConnectionKind.ROUTE);
    private final Link leaf = new Link(ConnectionKind.LEAF);
    private final MessageSource publisher = new MessageSource(ConnectionKind.CLIENT, null);

    @Test
    void shouldSendAMessageOnceToEachServerWhateverItsSubscriptions() {
        // given
        subscribe(receivers, "a", null, 1);
        subscribe(receivers, "*", null, 1);
        subscribe(receivers, "a", "q", 1);
        subscribe(receivers, ">", "r", 1);
        subscribe(client, "a", null, 1);

        // when
        int taken = router.publish(message("a"), matchCache, publisher);

        // then
        assertThat(taken).isEqualTo(2);
        assertThat(receivers.received)
                .singleElement()
                .satisfies(line -> assertThat(line.split(" ")).containsExactlyInAnyOrder("a", "q", "r"));
        assertThat(client.received).isEqualTo(1);
    }

    @Test
    void shouldCountAServerByTheNumberOfItsMembers() {
        // given
        subscribe(client, "a", "q", 1);
        Subscription remote = subscribe(receivers, "a", "q", 1);
        account.interest().weigh(remote, 9);

        // when
        publish(1000, publisher);

        // then
        assertThat(client.received).isBetween(70, 130);
        assertThat(client.received + receivers.received.size()).isEqualTo(1000);
    }

    @Test
    void shouldLeaveDirectGetsToAReplicaOnThisServer() {
        // given
        subscribe(receivers, "a", "_sys_", 2);
        subscribe(client, "a", "_sys_", 1);

        // when
        publish(30, publisher);

        // then
        assertThat(client.received).isEqualTo(30);
        assertThat(receivers.received).isEmpty();
    }

    @Test
    void shouldPreferTheClusterToLeafNodes() {
        // given
        subscribe(leaf, "a", "q", 10);
        subscribe(receivers, "a", "q", 1);

        // when
        publish(30, publisher);

        // then
        assertThat(receivers.received).hasSize(30).containsOnly("a q");
        assertThat(leaf.received).isEmpty();
    }

    @Test
    void shouldAskAFartherMemberIfTheNearerOnesTakeNothing() {
        // given
        subscribe(new Client(true), "a", "q", 1);
        subscribe(leaf, "a", "q", 1);

        // when
        publish(5, publisher);

        // then
        assertThat(leaf.received).hasSize(5);
    }

    @Test
    void shouldServeOnlyTheGroupsThatAnotherServerAsksFor() {
        // given
        Client other = new Client(false);
        Client plain = new Client(false);
        subscribe(client, "a", "q", 1);
        subscribe(other, "a", "r", 1);
        subscribe(plain, "a", null, 1);
        subscribe(receivers, "a", "q", 5);
        QueueNames queues = new QueueNames();
        MessageSource server = MessageSource.ofServer(ConnectionKind.ROUTE, new Link(ConnectionKind.ROUTE), queues);

        // when
        publish(3, server);
        queues.add(bytes("q"));
        publish(4, server);

        // then
        assertThat(plain.received).isEqualTo(7);
        assertThat(client.received).isEqualTo(4);
        assertThat(other.received).isZero();
        assertThat(receivers.received).isEmpty();
    }

    @Test
    void shouldSendOnToAnotherRouteOnlyWhatNobodyHereCanServe() {
        // given
        subscribe(receivers, "a", null, 1);
        subscribe(receivers, "a", "q", 1);
        QueueNames queues = new QueueNames();
        queues.add(bytes("q"));
        MessageSource server = MessageSource.ofServer(ConnectionKind.ROUTE, new Link(ConnectionKind.ROUTE), queues);

        // when
        int taken = router.publish(message("a"), matchCache, server);

        // then
        assertThat(taken).isEqualTo(1);
        assertThat(receivers.received).containsExactly("a q");
    }

    @Test
    void shouldPreferOwnLeafNodesToThoseOfOtherServers() {
        // given
        Subscription elsewhere = new Subscription(receivers, bytes("a"), bytes("q"), bytes(""), bytes("L"));
        elsewhere.weight(9);
        account.interest().add(elsewhere);
        subscribe(leaf, "a", "q", 1);
        QueueNames queues = new QueueNames();
        queues.add(bytes("q"));

        // when
        publish(20, MessageSource.ofServer(ConnectionKind.ROUTE, new Link(ConnectionKind.ROUTE), queues));

        // then
        assertThat(leaf.received).hasSize(20);
        assertThat(receivers.received).isEmpty();
    }

    @Test
    void shouldSendNothingBackToTheServerThatItCameFrom() {
        // given
        subscribe(leaf, "a", null, 1);
        subscribe(leaf, "a", "q", 1);
        QueueNames queues = new QueueNames();
        queues.add(bytes("q"));

        // when
        int taken = router.publish(message("a"), matchCache, MessageSource.ofServer(ConnectionKind.LEAF, leaf, queues));

        // then
        assertThat(taken).isZero();
        assertThat(leaf.received).isEmpty();
    }

    @Test
    void shouldMarkEveryCopyOfAPublishThatIsSentToASuccessor() {
        // given
        String group = SuccessorMarks.group("id", true);
        List<Boolean> areMarkedHere = new ArrayList<>();
        subscribe(
                (message, subscription, batch) ->
                        areMarkedHere.add(batch.marks() != null && batch.marks().include(group)),
                "a",
                null,
                1);
        subscribe(leaf, "a", null, 1);
        subscribe(receivers, "a", null, 1);
        router.publish(message("a"), matchCache, publisher);

        // when
        subscribe(receivers, "a", group, 1);
        router.publish(message("a"), matchCache, publisher);

        // then
        assertThat(areMarkedHere).containsExactly(false, true);
        assertThat(leaf.received).containsExactly("a", "a $JS.SENT." + group);
        assertThat(receivers.received).containsExactly("a", "a " + group + " $JS.SENT." + group);
        assertThat(router.batch().marks()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "CLIENT, false, false, true",
        "GATEWAY, false, true, true",
        "GATEWAY, false, false, false",
        "LEAF, false, true, true",
        "LEAF, false, false, false",
        "LEAF, true, true, false",
        "ROUTE, false, true, false"
    })
    void shouldMarkOnlyWhereTheCopiesForBothLeadersAreMade(
            ConnectionKind from, boolean isHub, boolean isWithinCluster, boolean isMarked) {
        // given
        subscribe(leaf, "a", null, 1);
        subscribe(client, "a", SuccessorMarks.group("id", isWithinCluster), 1);
        MessageSource source = isHub
                ? MessageSource.ofHub(new Link(from), new QueueNames())
                : MessageSource.ofServer(from, null, new QueueNames());

        // when
        router.publish(message("a"), matchCache, source);

        // then
        assertThat(leaf.received).singleElement().matches(line -> line.contains("$JS.SENT.") == isMarked);
    }

    @Test
    void shouldPassOnTheMarksWithWhichAPublishHasArrived() {
        // given
        subscribe(receivers, "a", null, 1);
        QueueNames arrived = new QueueNames();
        SuccessorMarks.adding(null, bytes("group")).addTo(arrived);

        // when
        router.publish(message("a"), matchCache, MessageSource.ofServer(ConnectionKind.GATEWAY, null, arrived));

        // then
        assertThat(receivers.received).containsExactly("a $JS.SENT.group");
    }

    /** Were another server to find the partition, the publishes that this one routes a moment later could overtake. */
    @ParameterizedTest
    @CsvSource({"true, false, false", "true, true, true", "false, false, true"})
    void shouldLeaveAPublishToTheUndividedStreamUntilItLearnsOfThePartitions(
            boolean routes, boolean mayBeInOtherCluster, boolean isPassedOn) {
        // given
        String group = PartitionGroups.prefixOf("own") + "A";
        account.partitionGroups(bytes(PartitionGroups.prefixOf("own")));
        account.routesToPartitions(routes);
        account.captured().ofStream("A", List.of("a"), false);
        subscribe(mayBeInOtherCluster ? new Link(ConnectionKind.GATEWAY) : receivers, "a", null, 1);
        subscribe(receivers, "a", group, 1);
        QueueNames arrived = new QueueNames();
        arrived.add(bytes(group));
        SuccessorMarks.adding(null, bytes(group)).addTo(arrived);

        // when
        router.publish(message("a"), matchCache, MessageSource.ofServer(ConnectionKind.GATEWAY, null, arrived));

        // then
        assertThat(receivers.received).containsExactly(isPassedOn ? "a " + group + " $JS.SENT." + group : "a");
    }

    private void publish(int count, MessageSource source) {
        for (int i = 0; i < count; i++) {
            router.publish(message("a"), matchCache, source);
        }
    }

    private Subscription subscribe(MessageSink sink, String subject, @Nullable String queue, int weight) {
        Subscription subscription =
                new Subscription(sink, bytes(subject), queue == null ? null : bytes(queue), bytes("1"));
        subscription.weight(weight);
        account.interest().add(subscription);
        return subscription;
    }

    private static Message message(String subject) {
        byte[] bytes = bytes(subject);
        Message message = new Message();
        message.point(bytes, 0, bytes.length, 0, 0);
        return message;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
