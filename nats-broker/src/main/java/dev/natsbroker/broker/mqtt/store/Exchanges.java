package dev.natsbroker.broker.mqtt.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.message.Digits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The requests of one event loop in one account that await their responses. Timeouts count timer ticks, so that a pause of this process does not
 * fail requests whose responses are waiting to be read.
 */
final class Exchanges {

    private static final Duration TICK = Duration.ofMillis(250);

    /** A request to a leader that has failed gets no response. */
    private static final int RESEND_TICKS = 6;

    private static final int OWN_ACK_TICKS = 5;

    /** A minute by default, which outlasts an election on slow disks. */
    private static final int TIMEOUTS_TO_GIVE_UP = 12;

    private final MqttLoop loop;
    private final InternalClient client;
    private final Runnable onNoResponders;
    private final String inbox;
    private final Map<Integer, Exchange<?>> open = new LinkedHashMap<>();
    private int tokens;
    private boolean isTicking;

    Exchanges(MqttLoop loop, InternalClient client, Runnable onNoResponders) {
        this.loop = loop;
        this.client = client;
        this.onNoResponders = onNoResponders;
        this.inbox = "$MQTT.JSA." + loop.uniqueId() + '.';
        client.subscribe(inbox + '*', null, this::receive);
    }

    /** How long JetStream may take before a device is disconnected. */
    long deadlineNanos() {
        return Math.min(loop.options().mqtt().jsApiTimeout().toNanos(), Long.MAX_VALUE / TIMEOUTS_TO_GIVE_UP)
                * TIMEOUTS_TO_GIVE_UP;
    }

    private int timeoutTicks() {
        return ticksOf(loop.options().mqtt().jsApiTimeout().toNanos());
    }

    private static int ticksOf(long nanos) {
        return (int) Math.min(Integer.MAX_VALUE, nanos / TICK.toNanos() + 1);
    }

    <T> CompletableFuture<T> begin(Exchange<T> exchange, long timeoutNanos) {
        exchange.token = tokens++ & Integer.MAX_VALUE;
        exchange.ticksLeft = ticksOf(timeoutNanos);
        open.put(exchange.token, exchange);
        if (!isTicking) {
            isTicking = true;
            loop.after(TICK, this::tick);
        }
        send(exchange);
        return exchange.result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the outcome goes to the result of the exchange
    private void resend(Exchange<?> exchange) {
        if (exchange.fence == null || exchange.ticksOpen < timeoutTicks()) {
            send(exchange);
            return;
        }
        exchange.ticksToResend = Integer.MAX_VALUE;
        exchange.fence.get().whenComplete((passed, failure) -> {
            if (failure != null) {
                open.remove(exchange.token);
                exchange.result.completeExceptionally(failure);
            } else if (!exchange.result.isDone()) {
                send(exchange);
            }
        });
    }

    private void send(Exchange<?> exchange) {
        // Less often once JetStream has proved slow, since each copy adds to its work.
        exchange.ticksToResend = exchange.ticksOpen < timeoutTicks() ? RESEND_TICKS : timeoutTicks();
        if (!client.publish(exchange.subject, inbox + exchange.token, exchange.headers, exchange.payload)) {
            loop.execute(onNoResponders);
            failed(exchange, new StoreException(StoreException.Kind.UNAVAILABLE, exchange.subject + ": no responders"));
        }
    }

    private void receive(MessageSnapshot response) {
        byte[] subject = response.subject().getBytes(UTF_8);
        Exchange<?> exchange = subject.length > inbox.length()
                ? open.get((int) Digits.parse(subject, inbox.length(), subject.length - inbox.length()))
                : null;
        if (exchange != null) {
            answer(exchange, response);
        }
    }

    private <T> void answer(Exchange<T> exchange, MessageSnapshot response) {
        try {
            T result = exchange.read(response);
            if (result != null) {
                open.remove(exchange.token);
                exchange.result.complete(result);
            }
        } catch (RuntimeException e) {
            failed(exchange, e);
        }
    }

    private void failed(Exchange<?> exchange, RuntimeException failure) {
        if (exchange.isIdempotent
                && exchange.ticksLeft > 1
                && !(exchange.failsEarly && exchange.ticksOpen >= timeoutTicks())
                && StoreException.is(failure, StoreException.Kind.UNAVAILABLE)) {
            exchange.ticksToResend = 1;
        } else if (exchange.ticksLeft > 0 && mayBeOfAnotherDomain(exchange, failure)) {
            exchange.rejection = failure;
            exchange.ticksLeft = Math.min(exchange.ticksLeft, OWN_ACK_TICKS);
        } else {
            open.remove(exchange.token);
            exchange.result.completeExceptionally(Objects.requireNonNullElse(exchange.rejection, failure));
        }
    }

    /** A published message also reaches the streams behind leaf node connections, and an error does not name its domain. */
    private boolean mayBeOfAnotherDomain(Exchange<?> exchange, RuntimeException failure) {
        LeafNodeOptions leafNodes = loop.options().leafNodes();
        return (StoreException.is(failure, StoreException.Kind.QUOTA)
                        || StoreException.is(failure, StoreException.Kind.DENIED))
                && exchange.subject.startsWith("$MQTT.")
                && (leafNodes.port() != 0 || !leafNodes.remotes().isEmpty());
    }

    private void tick() {
        for (Exchange<?> exchange : List.copyOf(open.values())) {
            exchange.ticksOpen++;
            if (--exchange.ticksLeft <= 0) {
                failed(
                        exchange,
                        new StoreException(
                                StoreException.Kind.UNAVAILABLE,
                                exchange.subject + ": no response within "
                                        + TICK.multipliedBy(exchange.ticksOpen).toSeconds() + " s"));
            } else if (exchange.isIdempotent && --exchange.ticksToResend <= 0) {
                resend(exchange);
            }
        }
        isTicking = !open.isEmpty();
        if (isTicking) {
            loop.after(TICK, this::tick);
        }
    }
}
