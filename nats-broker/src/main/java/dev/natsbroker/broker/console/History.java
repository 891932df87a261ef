package dev.natsbroker.broker.console;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.console.HistorySource.Series;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.system.PartRequest;
import dev.natsbroker.broker.system.SystemContext;
import dev.natsbroker.broker.system.SystemRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.LongStream;

/**
 * The last hour of the console's charts, in memory. Owned by the thread that processes system requests; its timer is on the lane.
 *
 * <p>A sample is its time in milliseconds since 1970, followed by the values that {@link HistorySource} names.
 */
final class History implements PartRequest {

    /** The last token of its requests. */
    static final String REQUEST = "HISTORY";

    private static final long STEP_MILLIS = Duration.ofSeconds(30).toMillis();
    private static final long KEPT_MILLIS = Duration.ofHours(1).toMillis();
    /** About 7 KiB each. */
    private static final int SERIES_MAX = 2_000;

    private final BrokerView view;
    private final HistorySource source;
    private final Lane lane;
    private final Executor worker;
    private final Map<Series, Deque<long[]>> samples = new HashMap<>();

    History(SystemContext context) {
        this.view = context.view();
        this.source = new HistorySource(view, context.process());
        this.lane = context.lane();
        this.worker = context.worker();
    }

    @Override
    public String name() {
        return REQUEST;
    }

    @Override
    public List<String> subjectsOf(Account account) {
        return account.isSystem()
                ? List.of("SERVER.PING." + REQUEST, "ACCOUNT.*." + REQUEST)
                : List.of("ACCOUNT.PING." + REQUEST);
    }

    void start() {
        lane.execute(this::tick);
    }

    /** All servers sample at the same times of the clock, so that their samples can be added. */
    private void tick() {
        long now = view.now().toEpochMilli();
        long next = Math.round((double) now / STEP_MILLIS) * STEP_MILLIS + STEP_MILLIS;
        try {
            worker.execute(() -> record(now));
        } catch (RejectedExecutionException stopping) {
            return;
        }
        lane.timers().after(Duration.ofMillis(next - now).toNanos(), this::tick);
    }

    private void record(long now) {
        // The samples after now are from before the clock was set back.
        samples.values().forEach(kept -> kept.removeIf(sample -> sample[0] < now - KEPT_MILLIS || sample[0] >= now));
        samples.values().removeIf(Deque::isEmpty);
        source.read().forEach((series, values) -> {
            if (samples.size() < SERIES_MAX || samples.containsKey(series)) {
                samples.computeIfAbsent(series, absent -> new ArrayDeque<>())
                        .add(LongStream.concat(LongStream.of(now), LongStream.of(values))
                                .toArray());
            }
        });
    }

    /** Only the system account can name an account; any other gets its own. */
    @Override
    public Object answer(SystemRequest request) {
        Query query = request.options("stream", "consumer");
        String account = request.account().isSystem()
                ? request.token(1)
                : request.account().name();
        Series series = request.token(0).equals("SERVER")
                ? Series.SERVER
                : new Series(account, query.text("stream"), query.text("consumer"));
        Deque<long[]> kept = samples.getOrDefault(series, new ArrayDeque<>());
        return Map.of("samples", List.copyOf(kept));
    }
}
