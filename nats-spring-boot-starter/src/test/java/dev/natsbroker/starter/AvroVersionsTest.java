package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.endpoint.NatsSchemasEndpoint;
import dev.natsbroker.autoconfigure.endpoint.NatsSchemasEndpoint.VersionDescriptor;
import dev.natsbroker.autoconfigure.endpoint.NatsSchemasEndpointAutoConfiguration;
import dev.natsbroker.autoconfigure.health.NatsHealthContributorAutoConfiguration;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.KeyValueListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.util.HexFormat;
import java.util.List;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.messaging.Message;

/** What counts as a version of a record, and what retiring one changes. */
@Tag("full")
class AvroVersionsTest extends AvroApplications {
    private static final String STOCK = "shop.Stock";
    private static final String EXPOSED = "management.endpoints.web.exposure.include=natsschemas";
    private static final String UNCHECKED = "nats.avro.compatibility=none";
    private static final GenericRecord STRICT = withState("'symbols':['NEW']");
    private static final GenericRecord LENIENT = withState("'symbols':['NEW'],'default':'NEW'");
    private static final GenericRecord GROWN = withState("'symbols':['NEW','SOLD'],'default':'NEW'");

    @ImportAutoConfiguration({NatsSchemasEndpointAutoConfiguration.class, NatsHealthContributorAutoConfiguration.class})
    static class Actuator {}

    static class Single extends Receiver<V2> {}

    static class Batch {
        @JetStreamListener(stream = "${name}", consumer = "c", batch = true)
        void receive(List<Message<V2>> stocks) {}
    }

    static class BatchAsArray {
        @JetStreamListener(stream = "${name}", consumer = "c", batch = true)
        void receive(V2[] stocks) {}
    }

    static class BatchAsMessage {
        @JetStreamListener(stream = "${name}", consumer = "c", batch = true)
        void receive(Message<List<V2>> stocks) {}
    }

    @JetStreamListener(stream = "${name}", consumer = "c")
    static class Handlers {
        @JetStreamHandler
        void receive(V2 stock) {}
    }

    static class Core {
        @Subscribe("${name}-core")
        void receive(Message<V2> stock) {}
    }

    static class Values {
        @KeyValueListener(bucket = "${name}-values")
        void receive(V2 stock) {}
    }

    private static GenericRecord withState(String definition) {
        return stock("{'name':'state','default':'NEW','type':{'type':'enum','name':'State'," + definition + "}}");
    }

    private static GenericRecord stock(String... fields) {
        return new GenericRecordBuilder(record(STOCK, fields)).build();
    }

    private static NatsSchemasEndpoint endpointOf(ConfigurableApplicationContext application) {
        return application.getBean(NatsSchemasEndpoint.class);
    }

    private static List<VersionDescriptor> versions(ConfigurableApplicationContext application) {
        return endpointOf(application).versions().getOrDefault(STOCK, List.of());
    }

    private static void retire(ConfigurableApplicationContext application, int index) {
        endpointOf(application).retire(STOCK, versions(application).get(index).id());
    }

    @Test
    void shouldAcceptANewSymbolAfterTheStepsThatItsErrorsAdvise() {
        ConfigurableApplicationContext sender = start(Actuator.class, EXPOSED);
        byte[] old = write(sender, STRICT);
        ConfigurableApplicationContext forwarder = start();
        GenericRecord received = read(forwarder, old);

        assertThatThrownBy(() -> write(sender, GROWN)).hasMessageContainingAll("'Stock.state'", "needs a default");
        write(sender, LENIENT);
        assertThatThrownBy(() -> write(sender, GROWN))
                .hasMessageContaining(
                        "/natsschemas/shop.Stock/" + versions(sender).get(0).id())
                .hasMessageNotContaining("needs a default");
        retire(sender, 0);
        write(sender, GROWN);

        assertThat(write(forwarder, received)).isEqualTo(old);
        assertThatThrownBy(() -> write(sender, STRICT)).hasMessageContaining("[SOLD]");
        assertThat(versions(sender)).map(VersionDescriptor::retired).containsExactly(true, false, false);
    }

    @Test
    void shouldNotRemoveAFieldWhoseDefaultAVersionHasDropped() {
        ConfigurableApplicationContext sender = start();
        write(sender, stock(COUNT));
        write(
                sender,
                new GenericRecordBuilder(record(STOCK, "{'name':'count','type':'int'}"))
                        .set("count", 1)
                        .build());

        assertThatThrownBy(() -> write(sender, stock())).hasMessageContaining("'Stock.count' is not written");
    }

    @Test
    void shouldCountDefaultsAndAliasesButNoDocumentation() {
        ConfigurableApplicationContext sender = start(Actuator.class, EXPOSED);

        for (String end : List.of("-1", "-1,'doc':'pieces'", "7", "7,'aliases':['a','b']", "7,'aliases':['b','a']")) {
            write(sender, stock(COUNT.replace("-1", end)));
        }

        assertThat(versions(sender)).hasSize(3);
    }

    @Test
    void shouldKeepTheIdsThatBucketsHaveStored() {
        ConfigurableApplicationContext sender = start(Actuator.class, EXPOSED);
        GenericRecord stock = stock(MILLIS, """
                {'name':'a','aliases':['z'],'type':['null','Stock'],'default':null},
                {'name':'b','type':{'type':'map','values':{'type':'array','items':'float'}},'default':{'x':[0.1]}},
                {'name':'c','type':{'type':'fixed','name':'F','aliases':['G'],'size':1},'default':'c'},
                {'name':'d','type':{'type':'enum','name':'E','symbols':['A'],'default':'A'},'default':'A'}""");

        write(sender, stock);

        assertThat(versions(sender)).map(VersionDescriptor::id).containsExactly("cb1d17e1a3229b82-da791fd1");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Single.class,
                Batch.class,
                BatchAsArray.class,
                BatchAsMessage.class,
                Handlers.class,
                Core.class,
                Values.class
            })
    void shouldNotStartARolledBackReceiver(Class<?> receiver) {
        write(start(sends(V2.class), "nats.avro.compatibility=backward"), stock(COUNT.replace("'int'", "'long'")));

        assertThatThrownBy(() -> start(receiver, "nats.avro.compatibility=backward"))
                .hasStackTraceContaining("'Stock.count' is written as long and read as int");
    }

    @Test
    void shouldLetARolledBackReceiverRetireWhatItCannotRead() {
        byte[] payload = write(start(sends(V2.class), UNCHECKED), new CountAsText());
        stopAll();

        retire(start(Single.class, Actuator.class, EXPOSED, UNCHECKED, "nats.listener.auto-startup=false"), 1);

        assertThat(read(start(Single.class), payload).get("count")).hasToString("2");
    }

    @Test
    void shouldCountARetiredVersionAgainIfItIsStillSent() {
        ConfigurableApplicationContext sender = start(ShortInterval.class, sends(V1.class));
        ConfigurableApplicationContext operator = start(Actuator.class, EXPOSED);

        retire(operator, 0);

        assertThat(versions(operator).get(0).retired()).isTrue();
        await().until(() -> {
            write(sender, new V1());
            return !versions(operator).get(0).retired();
        });
    }

    @Test
    void shouldRefuseToRetireAnUnknownVersionOrWithoutLeaveToRegister() {
        ConfigurableApplicationContext sender = start(Actuator.class, EXPOSED);
        assertThat(versions(sender)).isEmpty();
        write(sender, STRICT);

        assertThatThrownBy(() -> endpointOf(sender).retire(STOCK, "1"))
                .isInstanceOf(InvalidEndpointRequestException.class)
                .hasMessageContaining(versions(sender).get(0).id());
        assertThatThrownBy(() -> retire(start(Actuator.class, EXPOSED, "nats.avro.register=false"), 0))
                .hasMessageContaining("only checks schemas");
    }

    /** The starter 0.5.0 reads and writes only the key of a fingerprint and the list of those. */
    @Test
    void shouldShareTheBucketWithAnOlderStarter() {
        // given
        ConfigurableApplicationContext sender =
                start(Actuator.class, EXPOSED, "nats.jetstream.key-value-buckets." + name + ".history=1");
        KeyValueBucket<String> older = sender.getBean(KeyValueOperations.class).bucket(name, String.class);
        String fingerprint = HexFormat.of().formatHex(unregistered(STRICT), 2, 10);
        older.put(fingerprint, STRICT.getSchema().toString());
        older.put("versions." + STOCK, fingerprint);

        // when, then
        write(start("nats.avro.register=false"), LENIENT);
        write(sender, LENIENT);
        retire(sender, 0);
        assertThat(older.get("versions." + STOCK)).isEqualTo(fingerprint);
        assertThat(older.get(fingerprint)).isEqualTo(LENIENT.getSchema().toString());

        retire(sender, 1);
        assertThat(older.get("versions." + STOCK)).isNullOrEmpty();

        older.put("versions." + STOCK, fingerprint);
        assertThat(versions(sender)).map(VersionDescriptor::retired).containsExactly(false, false);
    }

    @Test
    @StopsTheServer
    void shouldGiveNothingUpIfTheStartCouldNotCheckTheReceiver() {
        try (TestServer own = TestServer.startOwn()) {
            // given
            server = own;
            byte[] payload = write(start(sends(V2.class), UNCHECKED), new CountAsText());
            stopAll();
            own.stop();
            ConfigurableApplicationContext receiver = start(
                    Core.class,
                    ShortInterval.class,
                    Actuator.class,
                    EXPOSED,
                    "nats.jetstream.provision-timeout=0s",
                    "nats.startup-timeout=100ms");
            HealthIndicator health = receiver.getBean("natsSchemasHealthIndicator", HealthIndicator.class);

            // when
            own.start();

            // then
            await().until(() -> health.health().getStatus().equals(Status.DOWN));
            assertThat(health.health().getDetails().toString()).contains("Stock.count");
            assertThatThrownBy(() -> receiver.getBean(PayloadConverters.class).read(payload, null, V2.class))
                    .isInstanceOf(RetryLaterException.class)
                    .hasMessageContaining("count' is written as string");
            retire(receiver, 1);
            await().until(() -> health.health().getStatus().equals(Status.UP));
            stopAll();
        }
    }
}
