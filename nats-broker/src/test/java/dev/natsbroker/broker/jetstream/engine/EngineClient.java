package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.StreamModel.Phase;
import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The client of a simulation: does what comes to its mind, and notes what it learns. */
final class EngineClient implements Consumer<EngineLife.Heard> {
    final Random random;
    final ManualClock clock;
    final Map<String, StreamModel> streams;
    final Facts facts = new Facts();
    final List<String> story = new ArrayList<>();
    private final Map<String, ClientRequest> requests = new HashMap<>();
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private final StreamActions onStreams;
    private final MessageActions onMessages;
    private final ConsumerActions onConsumers;
    private @Nullable EngineLife server;
    private long counter;

    EngineClient(Random random, ManualClock clock, Map<String, StreamModel> streams) {
        this.random = random;
        this.clock = clock;
        this.streams = streams;
        this.onStreams = new StreamActions(this);
        this.onMessages = new MessageActions(this);
        this.onConsumers = new ConsumerActions(this);
    }

    /** Another life of the server begins; what it does not know any more is forgotten. */
    void begin(EngineLife life) {
        server = life;
        facts.wasFull = false;
        facts.hasFailedReads = false;
        facts.wasSetForward = false;
        requests.clear();
        onMessages.fast.forget();
        heard.clear();
        life.observe(() -> look(life));
        life.disk.observe(() -> lookAtConsumers(life));
        life.listenToPushes();
    }

    /** What is written is what consumers have come to just then, and that may be on the way from one look to the next. */
    private void lookAtConsumers(EngineLife life) {
        boolean failsReads = life.disk.failAllReads(false);
        for (StreamEntry entry : life.served().snapshot()) {
            StreamModel model = streams.get(entry.name());
            if (entry.stream() != null && model != null && model.phase != Phase.GONE) {
                model.lookAtConsumers(entry);
            }
        }
        life.disk.failAllReads(failsReads);
    }

    @Override
    public void accept(EngineLife.Heard message) {
        heard.add(message);
        ClientRequest request = requests.get(message.subject());
        if (request != null) {
            request.heard();
        }
    }

    /** Lets the lanes work, looks at everything, and takes the answers. */
    void moveLanes() {
        EngineLife life = Objects.requireNonNull(server);
        life.moveLanes();
        look(life);
        List<EngineLife.Heard> news = List.copyOf(heard);
        heard.clear();
        news.forEach(this::take);
    }

    private void look(EngineLife life) {
        boolean failsReads = life.disk.failAllReads(false);
        facts.hasFailedReads = life.disk.failedReads() > 0;
        look(life, false);
        look(life, true);
        streams.values().forEach(StreamModel::lookWhileDeleted);
        life.disk.failAllReads(failsReads);
        if (failsReads) {
            life.dropBuffers();
        }
    }

    /** Those that have the messages of others are looked at after these. */
    private void look(EngineLife life, boolean copies) {
        for (StreamEntry entry : life.served().snapshot()) {
            StreamModel model = streams.get(entry.name());
            if (entry.stream() != null && model != null && model.phase != Phase.GONE && model.kind.copies() == copies) {
                if (!life.hasEnded()
                        || !model.isReopenedAs(entry.stream())) { // the crash may have cut the recovery short
                    model.look(entry, entry.stream());
                } else {
                    facts.seen(StreamSnapshot.of(entry.stream()), 0); // its copies are still looked at
                }
            }
        }
    }

    private void take(EngineLife.Heard message) {
        String reply = message.reply();
        if (reply != null && reply.startsWith("$JS.ACK.")) {
            onConsumers.delivered(message, reply);
            return;
        }
        if (reply != null && reply.startsWith("$JS.FC.")) {
            if (random.nextInt(4) != 0) {
                publish(reply, null, "", "");
            }
            return;
        }
        if (message.subject().startsWith(FastBatchActions.PREFIX)) {
            onMessages.fast.heard(message);
            return;
        }
        ClientRequest request = requests.remove(message.subject());
        if (request != null) {
            request.onAnyAnswer.accept(message.payload());
        }
        if (request == null || message.payload().contains("\"error\"")) {
            story.add("  refused or unknown: " + message);
            return;
        }
        story.add("  answered: " + request.what + " -> " + message.payload());
        request.answered(message.payload());
    }

    void requireAnswers() {
        if (!requests.isEmpty()) {
            throw new AssertionError("No answer to "
                    + requests.values().stream().map(request -> request.what).toList());
        }
    }

    /** All has had time enough; fails if something has not come to where it should be. */
    void requireEverything() {
        streams.values().stream()
                .filter(each -> each.phase == Phase.THERE && each.kind == StreamKind.SCHEDULING)
                .forEach(each -> new ScheduleCheck(each.last()).requireFired(nanos(clock.now())));
        streams.values().stream()
                .filter(each -> each.phase == Phase.THERE && each.kind.copies())
                .forEach(each -> each.requireCopies(streams));
    }

    /** What {@link #requireEverything} would object to now; empty if nothing. */
    String problemOfLateWork() {
        try {
            requireEverything();
            return "";
        } catch (AssertionError e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** See {@link ConsumerActions#finishDeliveries}. */
    void finishDeliveries() {
        streams.values().stream().filter(each -> each.phase == Phase.THERE).forEach(onConsumers::finishDeliveries);
        complete();
    }

    /** See {@link MessageActions#publishOne}. */
    void publishOne(StreamModel stream, Consumer<String> answers) {
        onMessages.publishOne(stream, answers);
        complete();
    }

    private static long nanos(Instant time) {
        return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
    }

    /** Somebody sets the wall clock. */
    void setClock(boolean forward) {
        story.add("-- clock set " + (forward ? "forward" : "back"));
        facts.wasSetForward |= forward;
        clock.setBy(forward ? TrueTime.SETTING : TrueTime.SETTING.negated());
    }

    /** Does one thing. */
    void act() {
        switch (random.nextInt(24)) {
            case 0 -> onStreams.create();
            case 1 -> onStreams.change();
            case 2 -> onConsumers.create();
            case 3 -> onConsumers.change();
            case 4, 5 -> onStreams.remove();
            case 6, 7, 8 -> onConsumers.fetch();
            case 9, 10, 11, 12 -> onConsumers.acknowledge();
            case 13 -> clock.advance(Duration.ofMillis(random.nextInt(any(List.of(200, 200, 3_000, 40_000)))));
            default -> onMessages.publish();
        }
        complete();
    }

    private void complete() {
        moveLanes();
        requests.values().forEach(ClientRequest::done);
    }

    void ask(ClientRequest request, String subject, String headers, String body) {
        String reply = "_R." + count();
        story.add(reply + " " + request.what + " " + subject + " " + body + " " + headers.replace("\r\n", "/"));
        requests.put(reply, request);
        publish(subject, reply, headers, body);
    }

    void publish(String subject, @Nullable String reply, String headers, String body) {
        Objects.requireNonNull(server).publish(subject, reply, headers, body);
    }

    /** A number that was not there before. */
    long count() {
        return counter++;
    }

    @Nullable
    StreamModel anyStream(Predicate<StreamModel> wanted) {
        List<StreamModel> there = streams.values().stream()
                .filter(each -> each.phase == Phase.THERE && wanted.test(each))
                .toList();
        return there.isEmpty() ? null : any(there);
    }

    <T> T any(List<T> several) {
        return several.get(random.nextInt(several.size()));
    }

    String subject(StreamModel stream) {
        String name = stream.kind == StreamKind.MIRROR ? stream.origins.get(0) : stream.name;
        return name + "." + (char) ('a' + random.nextInt(5));
    }
}
