package dev.natsbroker.broker.conformance;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A leaf node joins an account with many subscriptions. */
class LargeInterestTest {
    private static final int COUNT = 20_000;

    /** Counts how often an event loop examines its subscriptions before it serves its sockets again. */
    private static final class Examined implements MessageSink {
        final AtomicInteger mostInOneTurn = new AtomicInteger();
        private final AtomicInteger inThisTurn = new AtomicInteger();
        private final List<LoopContext> loops;

        Examined(List<LoopContext> loops) {
            this.loops = loops;
        }

        @Override
        public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
            return true;
        }

        @Override
        public boolean isObserver() {
            for (LoopContext loop : loops) {
                if (loop.isCurrent()) {
                    if (inThisTurn.getAndIncrement() == 0) {
                        loop.executeNext(() -> inThisTurn.set(0));
                    }
                    mostInOneTurn.accumulateAndGet(inThisTurn.get(), Math::max);
                }
            }
            return false;
        }
    }

    @Test
    void shouldAnnounceInStepsAndBeforeTheFirstPong() {
        try (EmbeddedServer hub = EmbeddedServer.start("leafnodes { listen: '127.0.0.1:-1' }")) {
            Examined sink = new Examined(hub.broker().view().loops());
            Interest interest = hub.broker().view().accounts().defaultAccount().interest();
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                interest.add(new Subscription(sink, ("device." + i).getBytes(US_ASCII), null, new byte[] {'1'}));
                expected.add("LS+ device." + i);
            }

            try (LeafPeer leaf = LeafPeer.open(hub).sendConnect("L", "")) {
                List<String> lines = leaf.linesUntilPong();

                assertThat(lines.stream()
                                .filter(line -> line.contains(" device."))
                                .sorted()
                                .toList())
                        .isEqualTo(expected.stream().sorted().toList());
                assertThat(sink.mostInOneTurn.get()).isBetween(1, COUNT / 10);
            }
        }
    }
}
