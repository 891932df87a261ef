package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.Parts;
import dev.natsbroker.broker.replication.PeerNetwork;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The network of a test: delivers at once, on the sender's thread, unless the way is cut or delayed. */
final class MemoryNetwork {
    private record Listening(PeerNetwork end, String server, String topic, PeerNetwork.Receiver receiver) {}

    private final List<Listening> listening = new CopyOnWriteArrayList<>();
    private final Map<String, Consumer<byte[]>> overheard = new ConcurrentHashMap<>();
    private final Map<String, Executor> senders = new ConcurrentHashMap<>();
    private volatile BiPredicate<String, String> loses = (from, to) -> false;

    void lose(BiPredicate<String, String> fromTo) {
        loses = fromTo;
    }

    void isolate(String... servers) {
        Set<String> island = Set.of(servers);
        lose((from, to) -> island.contains(from) != island.contains(to));
    }

    /** Shows what a server sends to single others, also if it is lost. */
    void overhear(String server, Consumer<byte[]> messages) {
        overheard.put(server, messages);
    }

    /** Delays what a server sends from now on. */
    void delay(String server, Duration delay) {
        sendWith(server, CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
    }

    void sendWith(String server, Executor sender) {
        senders.put(server, sender);
    }

    void heal() {
        isolate();
    }

    PeerNetwork endOf(String name) {
        return new PeerNetwork() {
            @Override
            public void send(String server, String topic, List<ByteBuffer> parts) {
                byte[] message = Parts.join(parts);
                overheard.getOrDefault(name, unheard -> {}).accept(message);
                senders.getOrDefault(name, Runnable::run).execute(() -> deliver(server::equals, topic, message));
            }

            @Override
            public void broadcast(String topic, byte[] message) {
                deliver(server -> true, topic, message);
            }

            private void deliver(Predicate<String> isMeant, String topic, byte[] message) {
                for (Listening each : listening) {
                    if (each.end() != this
                            && each.topic().equals(topic)
                            && isMeant.test(each.server())
                            && !loses.test(name, each.server())) {
                        each.receiver().receive(name, message);
                    }
                }
            }

            @Override
            public Runnable listen(String topic, Receiver receiver) {
                Listening added = new Listening(this, name, topic, receiver);
                listening.add(added);
                return () -> listening.remove(added);
            }
        };
    }
}
