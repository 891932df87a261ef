package dev.natsbroker.broker.jetstream.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.routing.RoutedPublisher;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ApiQueueTest {
    private static final ApiEndpoint LIST = ApiEndpoint.of("STREAM.LIST", "list", request -> new CompletableFuture<>())
            .weighing(ApiEndpoint.HEAVY);
    private static final ApiEndpoint INFO =
            ApiEndpoint.of("STREAM.INFO.*", "info", request -> new CompletableFuture<>());
    private static final ApiEndpoint CREATE =
            ApiEndpoint.of("STREAM.CREATE.*", "create", request -> new CompletableFuture<>());

    private final MessageSender greedy = new Client();
    private final MessageSender modest = new Client();
    private final ManualClock clock = new ManualClock(Instant.EPOCH);

    @AutoClose
    private final Lane lane = Lane.start("api", clock, failure -> {});

    private final JetStreamOptions options =
            JetStreamOptions.builder().enabled(true).infoQueueLimit(200).build();
    private final List<ApiQueue.Entry> begun = new ArrayList<>();
    private final ApiAccount account = account("A");
    private final ApiQueue queue = new ApiQueue(lane, options, begun::add);

    private static final class Client implements MessageSender {
        @Override
        public SenderInfo describe() {
            throw new IllegalStateException("nobody asks");
        }
    }

    private ApiAccount account(String name) {
        Account core = new Account(name, false);
        Router router = new Router(new DeliveryBatch(0, () -> {}), new Random(1));
        ApiContext context = new ApiContext(
                lane,
                new LaneIntake(lane, new Slf4jLog(), 1, 1, (receiver, failure) -> {}),
                new FairExecutor(lane),
                clock,
                () -> "id",
                new Slf4jLog(),
                options,
                "S",
                "2.15.1");
        return new ApiAccount(
                context, core, null, new RoutedPublisher(router, core, () -> 0), new RequestReports("S", null));
    }

    private boolean offer(ApiEndpoint endpoint, MessageSender origin, String subject) {
        return offer(account, endpoint, origin, subject);
    }

    private boolean offer(ApiAccount account, ApiEndpoint endpoint, @Nullable MessageSender origin, String subject) {
        byte[] bytes = ("$JS.API." + subject).getBytes(StandardCharsets.UTF_8);
        Message message = new Message();
        message.point(bytes, 0, bytes.length, 0, 0);
        message.body(0, 0, 0);
        message.origin(origin);
        return ask(() -> queue.offer(endpoint, new ApiRequest(account, message)));
    }

    private <T> T ask(Supplier<T> question) {
        return lane.ask(question).join();
    }

    private List<String> begun() {
        return ask(() -> begun.stream().map(entry -> entry.request().name()).toList());
    }

    private void finish(int number) {
        ask(() -> {
            queue.finished(begun.get(number), 0);
            return true;
        });
    }

    @Test
    void shouldServeOthersWhileOneAsksForALot() {
        // given
        for (int i = 0; i < 50; i++) {
            assertThat(offer(LIST, greedy, "STREAM.LIST")).isTrue();
        }
        assertThat(begun()).containsExactly("STREAM.LIST", "STREAM.LIST");

        // when
        offer(INFO, modest, "STREAM.INFO.S");

        // then
        assertThat(begun()).containsExactly("STREAM.LIST", "STREAM.LIST", "STREAM.INFO.S");
        finish(0);
        assertThat(begun()).hasSize(4);
    }

    @Test
    void shouldServeAnotherAccountWhileTheClientsOfOneAskForALot() {
        for (int i = 0; i < 50; i++) {
            offer(LIST, new Client(), "STREAM.LIST");
        }
        assertThat(begun()).hasSize(8);
        ApiAccount other = account("B");

        offer(other, INFO, modest, "STREAM.INFO.S");
        offer(other, LIST, modest, "FIRST");
        offer(other, LIST, modest, "SECOND");

        assertThat(begun()).endsWith("STREAM.INFO.S", "FIRST");
        List.of(8, 0, 1, 2).forEach(this::finish);
        assertThat(begun()).endsWith("FIRST", "STREAM.LIST", "SECOND");
    }

    @Test
    void shouldTellTheAccountsOfOtherServersApart() {
        for (int i = 0; i < 5; i++) {
            offer(account, LIST, null, "STREAM.LIST");
        }

        offer(account("B"), INFO, null, "STREAM.INFO.S");

        assertThat(begun()).endsWith("STREAM.INFO.S");
    }

    @Test
    void shouldKeepABoundedReserveWhenOneAccountHasFilledTheQueue() {
        assertThat(IntStream.range(0, 300).filter(i -> offer(INFO, new Client(), "STREAM.INFO.S")))
                .hasSize(200);

        assertThat(IntStream.range(0, 100).filter(i -> offer(account("B" + i), INFO, null, "STREAM.INFO.S")))
                .hasSize(50);
    }

    @Test
    void shouldBeginTheRequestsOfOneClientInTheirOrder() {
        // given
        offer(LIST, greedy, "STREAM.LIST");
        offer(LIST, greedy, "STREAM.LIST");
        offer(LIST, greedy, "STREAM.LIST");

        // when
        offer(CREATE, greedy, "STREAM.CREATE.S");

        // then
        assertThat(begun()).hasSize(2);
        finish(0);
        assertThat(begun()).hasSize(3);
        finish(1);
        assertThat(begun()).endsWith("STREAM.LIST", "STREAM.CREATE.S");
    }

    @Test
    void shouldRejectWhatIsTooMuchOfOneClient() {
        // given
        for (int i = 0; i < 100; i++) {
            assertThat(offer(INFO, greedy, "STREAM.INFO.S")).isTrue();
        }

        // when
        boolean more = offer(INFO, greedy, "STREAM.INFO.S");
        boolean change = offer(CREATE, greedy, "STREAM.CREATE.S");
        boolean ofOthers = offer(INFO, modest, "STREAM.INFO.S");

        // then
        assertThat(more).isFalse();
        assertThat(change).isTrue();
        assertThat(ofOthers).isTrue();
        for (int i = 0; i < 102; i++) {
            finish(i);
        }
        assertThat(ask(queue::size)).isZero();
        assertThat(offer(INFO, greedy, "STREAM.INFO.S")).isTrue();
    }
}
