package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.support.converter.AvroConverter;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.message.SchemaStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Applications with different versions of a record, which share nothing but a schema bucket. */
@Tag("full")
@Tag("node-scripts")
class AvroSchemaBucketTest extends AvroApplications {
    static class ReceiverOfV2 extends Receiver<V2> {}

    static class ReceiverOfV3 extends Receiver<V3> {}

    static class ReceiverOfMicros extends Receiver<Micros> {}

    static class ReceiverOfText extends Receiver<CountAsText> {}

    static class ResponderWithMicros {
        @Subscribe("${name}-micros")
        Micros respond() {
            return new Micros();
        }
    }

    static class OwnConverter {
        @Bean
        AvroConverter converter() {
            return new AvroConverter(new SchemaStore.Cache());
        }
    }

    static class ConverterThatIsNoBean {
        @Bean
        PayloadConverters converters() {
            return new PayloadConverters(new AvroConverter(new SchemaStore.Cache()));
        }
    }

    /** Each receiver reads from the start, so it meets messages from before and after its own deployment, of older and newer versions. */
    @ParameterizedTest
    @ValueSource(strings = {"012", "021", "102", "120", "201", "210"})
    void shouldDeliverAllVersionsInEveryOrderOfDeployment(String order) {
        List<Stock> stocks = List.of(new V1(), new V2(), new V3());
        List<Class<?>> receivers = List.of(ReceiverOfV1.class, ReceiverOfV2.class, ReceiverOfV3.class);
        List<ConfigurableApplicationContext> receiving = new ArrayList<>();

        for (int step = 0; step < 3; step++) {
            receiving.add(start(receivers.get(order.charAt((step + 1) % 3) - '0')));
            Stock stock = stocks.get(order.charAt(step) - '0');
            publish(start(sends(stock.getClass())), stock);
        }

        for (ConfigurableApplicationContext application : receiving) {
            Receiver<?> receiver = application.getBean(Receiver.class);
            await().untilAsserted(() -> assertThat(receiver.articles).containsExactlyInAnyOrder("one", "two", "three"));
        }
        assertThat(deadLetters(receiving.get(0))).isZero();
    }

    @Test
    void shouldLetJavaScriptDecodeTheStreamFromTheBucketAlone() throws Exception {
        ConfigurableApplicationContext sender = start(OwnConverter.class);
        List.of(new V1(), new V2(), new V3()).forEach(stock -> publish(sender, stock));

        assertThat(NodeScript.run("avro-bucket.js", server.url(), name))
                .contains(
                        "[{\"article\":\"one\"},{\"article\":\"two\",\"count\":2},{\"article\":\"three\",\"at\":3}] of 3 versions");
    }

    @Test
    void shouldStartExactlyOneOfTwoSendersThatConflict() {
        for (List<Class<?>> rivals :
                List.<List<Class<?>>>of(List.of(V2.class, CountAsText.class), List.of(V3.class, Micros.class))) {
            name = "avro" + NAMES.incrementAndGet();
            CyclicBarrier together = new CyclicBarrier(2);
            List<CompletableFuture<Boolean>> starts = rivals.stream()
                    .map(type -> CompletableFuture.supplyAsync(
                            () -> startsWith(type, together), task -> new Thread(task).start()))
                    .toList();

            assertThat(starts).map(CompletableFuture::join).containsExactlyInAnyOrder(true, false);
        }
    }

    /** Connects first, so that the registrations themselves meet. */
    private boolean startsWith(Class<?> type, CyclicBarrier together) {
        ConfigurableApplicationContext sender = start();
        Object stock = BeanUtils.instantiateClass(type);
        try {
            together.await();
            write(sender, stock);
            return true;
        } catch (PayloadConversionException refused) {
            assertThatThrownBy(() -> start(sends(type))).hasStackTraceContaining("field 'Stock.");
            return false;
        } catch (InterruptedException | BrokenBarrierException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldFailTheStartOfWhoeverChangesALogicalType() {
        start(sends(V3.class));

        for (Object changed : List.of(sends(Micros.class), ResponderWithMicros.class, ReceiverOfMicros.class)) {
            assertThatThrownBy(() -> start(changed, "nats.avro.compatibility=none"))
                    .hasStackTraceContaining(
                            "field 'Stock.at' is written as long timestamp-millis and read as long timestamp-micros");
        }
    }

    @Test
    void shouldFailTheStartOfAReceiverThatCannotReadARegisteredVersion() {
        start(sends(V2.class));

        assertThatThrownBy(() -> start(ReceiverOfText.class))
                .hasStackTraceContaining("count' is written as int and read as string");
        start(ReceiverOfText.class, "nats.avro.compatibility=none");
    }

    @Test
    void shouldStartOnlyTheNewReceiverAfterABreakThatWasChosen() {
        start(sends(V2.class));
        start(sends(CountAsText.class), "nats.avro.compatibility=none");

        assertThat(start(ReceiverOfText.class).isRunning()).isTrue();
        assertThatThrownBy(() -> start(ReceiverOfV2.class))
                .hasStackTraceContaining("written as string and read as int");
    }

    @Test
    void shouldRefuseAVersionThatDropsADefaultWhichItNeeds() {
        ConfigurableApplicationContext sender = start(sends(V1.class));
        write(sender, new V2());
        GenericRecord strict = new GenericRecordBuilder(
                        record("shop.Stock", ARTICLE, COUNT.replace(",'default':-1", "")))
                .set("article", "tea")
                .set("count", 1)
                .build();

        assertThatThrownBy(() -> write(sender, strict)).hasMessageContaining("field 'Stock.count' is not written");
    }

    @Test
    void shouldNotMisreadAnotherLogicalTypeUnderItsOwnFingerprint() {
        Schema millis = new Schema.Parser(NameValidator.NO_VALIDATION)
                .parse(Micros.SCHEMA$.toString().replace("micros", "millis"));
        byte[] payload = write(
                start(), new GenericRecordBuilder(millis).set("article", "tea").build());

        assertThatThrownBy(() -> start().getBean(PayloadConverters.class).read(payload, null, Micros.class))
                .isInstanceOf(PayloadConversionException.class)
                .hasMessageContaining("field 'Micros.at'");
    }

    @Test
    void shouldCheckAgainstAllVersionsInTheChosenDirections() {
        ConfigurableApplicationContext full = start(sends(V2.class));
        write(full, new V1());
        GenericRecord empty = new GenericRecordBuilder(record("shop.Stock")).build();

        assertThatThrownBy(() -> write(full, empty)).hasMessageContaining("field 'Stock.article' is not written");
        ConfigurableApplicationContext backward = start("nats.avro.compatibility=backward");
        write(backward, empty);
        assertThatThrownBy(() -> write(backward, new CountAsText()))
                .hasMessageContaining("written as int and read as string");
        start(sends(CountAsText.class), "nats.avro.compatibility=none");
        // A registered version starts again, also with another default.
        write(
                start(sends(V2.class)),
                new GenericRecordBuilder(record("shop.Stock", ARTICLE, COUNT.replace("-1", "7")))
                        .set("article", "tea")
                        .build());
    }

    @Test
    void shouldOnlyCheckIfItMayNotRegister() {
        assertThatThrownBy(() -> start(sends(V1.class), "nats.avro.register=false"))
                .hasStackTraceContaining("does not create it");
        start(sends(V1.class));

        start(sends(V1.class), "nats.avro.register=false");
        assertThatThrownBy(() -> start(sends(V2.class), "nats.avro.register=false"))
                .hasStackTraceContaining("only checks schemas");
    }

    @ParameterizedTest
    @CsvSource({"time-to-live=1h, has a time to live", "storage=memory, is stored in memory"})
    void shouldRefuseABucketThatLosesEntries(String property, String reason) {
        assertThatThrownBy(() -> start("nats.jetstream.key-value-buckets." + name + "." + property))
                .hasStackTraceContaining(reason);
    }

    @Test
    void shouldRefuseAConverterThatWouldNotUseTheBucket() {
        assertThatThrownBy(() -> start(ConverterThatIsNoBean.class))
                .hasStackTraceContaining("declare that converter as a bean");
    }
}
