package orders;

import dev.natsbroker.spring.annotation.JetStreamListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Reads {@code --orders} messages from the stream ORDERS, prints them, and exits. */
@SpringBootApplication
class OrderReader {
    private final List<String> orders = new CopyOnWriteArrayList<>();
    private final CompletableFuture<List<String>> all = new CompletableFuture<>();
    private final int expected;

    OrderReader(@Value("${orders}") int expected) {
        this.expected = expected;
    }

    public static void main(String[] args) {
        try (var application = SpringApplication.run(OrderReader.class, args)) {
            System.out.println("Read " + application.getBean(OrderReader.class).all.join());
        }
    }

    @JetStreamListener(stream = "ORDERS", consumer = "billing")
    void read(String order) {
        orders.add(order);
        if (orders.size() == expected) {
            all.complete(orders);
        }
    }
}
