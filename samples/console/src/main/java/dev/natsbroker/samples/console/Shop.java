package dev.natsbroker.samples.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import io.nats.service.Service;
import io.nats.service.ServiceEndpoint;
import io.nats.service.ServiceMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shop's applications, each with its own connection. Some are faulty, so that the console has findings. */
final class Shop {
    private static final Logger log = LoggerFactory.getLogger(Shop.class);
    private static final int EARLIER_ORDERS = 120;
    private static final List<String> REGIONS = List.of("eu.de", "eu.fr", "eu.nl", "us.ca", "us.ny", "asia.jp");
    private static final List<String> ITEMS = List.of("kettle", "teapot", "grinder", "scale", "mug", "filter");

    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final List<Connection> connections = new ArrayList<>();
    private final AtomicInteger lastOrder = new AtomicInteger(1000);
    private final Random random = new Random();
    private final Servers servers;

    Shop(Servers servers) {
        this.servers = servers;
    }

    void open() throws Exception {
        Connection checkout = connect("checkout", "east-1");
        Assets.create(checkout);
        for (int i = 0; i < EARLIER_ORDERS; i++) {
            attempt(() -> placeOrder(checkout));
        }
        every(Duration.ofSeconds(1), () -> placeOrder(checkout));
        startConsumers();
        startPricing(connect("pricing", "east-2"));
        Connection storefront = connect("storefront", "west-1");
        every(Duration.ofMillis(500), () -> browse(storefront));
        connect("recommendations", "west-2").createDispatcher(view -> {}).subscribe("views.*", "recommendations");
        startInventory(connect("inventory", "east-2"), connect("scanner", "warehouse"));
    }

    private void startInventory(Connection inventory, Connection scanner) throws IOException {
        KeyValue stock = inventory.keyValue("stock");
        inventory
                .createDispatcher(count -> attempt(() -> stock.put(count.getSubject(), count.getData())))
                .subscribe("shelf.*");
        every(
                Duration.ofSeconds(2),
                () -> scanner.publish(
                        "shelf." + any(ITEMS),
                        String.valueOf(random.nextInt(500)).getBytes(UTF_8)));
    }

    private void placeOrder(Connection checkout) throws IOException, JetStreamApiException {
        int id = lastOrder.incrementAndGet();
        byte[] order = "{\"id\":%d,\"item\":\"%s\",\"quantity\":%d}"
                .formatted(id, any(ITEMS), 1 + random.nextInt(4))
                .getBytes(UTF_8);
        Headers headers = new Headers().put("Content-Type", "application/json").put("Nats-Msg-Id", "order-" + id);
        checkout.jetStream().publish("orders." + any(REGIONS) + ".placed", headers, order);
        checkout.jetStream().publish("payments.card", headers, order);
    }

    private void browse(Connection storefront) throws InterruptedException {
        String item = any(ITEMS);
        for (int views = random.nextInt(12); views >= 0; views--) {
            storefront.publish("views." + item, ("{\"visitor\":" + random.nextInt(9000) + "}").getBytes(UTF_8));
        }
        storefront.request("pricing.quote", item.getBytes(UTF_8), Duration.ofSeconds(1));
    }

    private void startConsumers() throws IOException, InterruptedException, JetStreamApiException {
        consumer("ORDERS", "shipping", "east-2").consume(Message::ack);
        consumer("PAYMENTS", "billing", "east-3").consume(Shop::collect);
        // Stuck: it never acknowledges.
        consumer("ORDERS", "invoicing", "east-3").consume(order -> {});
        // Falling behind: it takes one order while three arrive.
        ConsumerContext analytics = consumer("ORDERS", "analytics", "east-1");
        every(Duration.ofSeconds(3), () -> {
            Message order = analytics.next(Duration.ofSeconds(1));
            if (order != null) {
                order.ack();
            }
        });
    }

    /** Two deliveries in a hundred end as dead letters. */
    private static void collect(Message payment) {
        if (payment.metaData().consumerSequence() % 50 == 1) {
            payment.getConnection().publish(payment.getReplyTo(), "+TERM The card has expired".getBytes(UTF_8));
        } else {
            payment.ack();
        }
    }

    private void startPricing(Connection nats) {
        ServiceEndpoint quote = ServiceEndpoint.builder()
                .endpointName("quote")
                .endpointSubject("pricing.quote")
                .handler(request -> quote(nats, request))
                .build();
        var unused = Service.builder()
                .connection(nats)
                .name("pricing")
                .version("1.4.0")
                .description("Quotes the price of an item")
                .addServiceEndpoint(quote)
                .build()
                .startService();
    }

    private static void quote(Connection nats, ServiceMessage request) {
        int item = ITEMS.indexOf(new String(request.getData(), UTF_8));
        if (item < 0) {
            request.respondError(nats, 404, "Unknown item; try one of " + ITEMS);
        } else {
            request.respond(nats, "{\"cents\":" + (3900 - 600 * item) + "}");
        }
    }

    private ConsumerContext consumer(String stream, String name, String server)
            throws IOException, InterruptedException, JetStreamApiException {
        return connect(name, server).getConsumerContext(stream, name);
    }

    private Connection connect(String name, String server) throws IOException, InterruptedException {
        Connection connection = Nats.connect(Options.builder()
                .server(servers.clientUri(server).toString())
                .userInfo("app", "app")
                .connectionName(name)
                .connectionTimeout(Duration.ofSeconds(10))
                .build());
        connections.add(connection);
        return connection;
    }

    private String any(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }

    private void every(Duration interval, Step step) {
        var unused = timer.scheduleWithFixedDelay(() -> attempt(step), 0, interval.toMillis(), MILLISECONDS);
    }

    /** A step fails, for example, after its stream was deleted in the console. The other steps continue. */
    private static void attempt(Step step) {
        try {
            step.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            log.debug("A step of the shop failed", e);
        }
    }

    /** Called by Spring at shutdown. */
    public void close() throws InterruptedException {
        timer.shutdownNow();
        for (Connection connection : connections) {
            connection.close();
        }
    }

    private interface Step {
        void run() throws Exception;
    }
}
