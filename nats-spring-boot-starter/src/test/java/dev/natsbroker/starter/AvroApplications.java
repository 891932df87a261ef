package dev.natsbroker.starter;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.avro.BucketSchemaRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.support.converter.AvroCompatibility;
import dev.natsbroker.spring.support.converter.AvroConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.message.SchemaStore;
import org.apache.avro.specific.SpecificRecordBase;
import org.junit.jupiter.api.AfterEach;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Versions of a record, and applications that share nothing but a schema bucket. */
abstract class AvroApplications {
    static final String ARTICLE = "{'name':'article','type':'string'}";
    static final String COUNT = "{'name':'count','type':'int','default':-1}";
    static final String MILLIS = "{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'},'default':0}";
    static final AtomicInteger NAMES = new AtomicInteger();

    /** What Avro's compiler makes. All versions are sent as {@code shop.Stock}, though in one JVM their classes need different names. */
    @SuppressWarnings("serial") // only its subclasses are instantiated
    public abstract static class Stock extends SpecificRecordBase {
        private static final long serialVersionUID = 1L;

        private final transient Schema sent;
        private final transient Object[] values;

        Stock(Schema own, Object... values) {
            this.sent = new Schema.Parser(NameValidator.NO_VALIDATION)
                    .parse(own.toString()
                            .replaceFirst("\"name\":\"\\w+\",\"namespace\":\"[^\"]+\"", "\"name\":\"shop.Stock\"")
                            .replaceFirst(",\"aliases\":\\[[^]]+]", ""));
            this.values = values;
        }

        @Override
        public Schema getSchema() {
            return sent;
        }

        @Override
        public Object get(int field) {
            return values[field];
        }

        @Override
        public void put(int field, Object value) {
            values[field] = value;
        }
    }

    public static final class V1 extends Stock {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = schemaOf(V1.class, ARTICLE);

        public V1() {
            super(SCHEMA$, "one");
        }
    }

    public static final class V2 extends Stock {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = schemaOf(V2.class, ARTICLE, COUNT);

        public V2() {
            super(SCHEMA$, "two", 2);
        }
    }

    public static final class V3 extends Stock {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = schemaOf(V3.class, ARTICLE, MILLIS);

        public V3() {
            super(SCHEMA$, "three", 3L);
        }
    }

    public static final class CountAsText extends Stock {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = schemaOf(
                CountAsText.class, ARTICLE, COUNT.replace("'int'", "'string'").replace("-1", "''"));

        public CountAsText() {
            super(SCHEMA$, "text", "2");
        }
    }

    public static final class Micros extends Stock {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = schemaOf(Micros.class, ARTICLE, MILLIS.replace("millis", "micros"));

        public Micros() {
            super(SCHEMA$, "micros", 3L);
        }
    }

    private static Schema schemaOf(Class<?> type, String... fields) {
        Schema schema = record(AvroApplications.class.getName() + "$." + type.getSimpleName(), fields);
        schema.addAlias("Stock", "shop");
        return schema;
    }

    static Schema record(String name, String... fields) {
        return new Schema.Parser(NameValidator.NO_VALIDATION)
                .parse(("{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}")
                        .replace('\'', '"'));
    }

    abstract static class Receiver<T extends Stock> {
        final Queue<String> articles = new ConcurrentLinkedQueue<>();

        @JetStreamListener(stream = "${name}", consumer = "${consumer}", maxAttempts = "1", deadLetter = "dead.${name}")
        void receive(T stock) {
            articles.add(stock.get(0).toString());
        }
    }

    static class ReceiverOfV1 extends Receiver<V1> {}

    static class ShortInterval {
        @Bean
        BucketSchemaRegistry registry(NatsConnectionFactory connections, Environment environment) {
            return new BucketSchemaRegistry(
                    connections,
                    new BucketSchemaRegistry.Settings(
                            environment.getRequiredProperty("name"),
                            AvroCompatibility.FULL,
                            true,
                            true,
                            Duration.ofMillis(20)));
        }
    }

    private final Queue<ConfigurableApplicationContext> running = new ConcurrentLinkedQueue<>();
    TestServer server = TestServer.shared();
    String name = "avro" + NAMES.incrementAndGet();

    @AfterEach
    void stopAll() {
        running.forEach(ConfigurableApplicationContext::close);
        running.clear();
    }

    /** @param parts classes of beans, and properties */
    ConfigurableApplicationContext start(Object... parts) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        Applications.properties(server)
                .and("name=" + name, "consumer=c" + NAMES.incrementAndGet(), "nats.avro.schema-bucket=" + name)
                .and("nats.jetstream.streams." + name + ".subjects=" + name + ".>")
                .and("nats.jetstream.streams." + name + "-dead.subjects=dead." + name)
                .applyTo(context);
        for (Object part : parts) {
            if (part instanceof Class<?> bean) {
                context.register(bean);
            } else {
                TestPropertyValues.of(part.toString()).applyTo(context);
            }
        }
        context.register(NatsAutoConfiguration.class);
        context.refresh();
        running.add(context);
        return context;
    }

    static String sends(Class<?> type) {
        return "nats.avro.classes=" + type.getName();
    }

    void publish(ConfigurableApplicationContext sender, Object payload) {
        sender.getBean(JetStreamOperations.class).publish(name + ".stock", payload);
    }

    static byte[] write(ConfigurableApplicationContext sender, Object record) {
        return sender.getBean(PayloadConverters.class).write(record).bytes();
    }

    static GenericRecord read(ConfigurableApplicationContext receiver, byte[] payload) {
        return receiver.getBean(PayloadConverters.class).read(payload, null, GenericRecord.class);
    }

    static byte[] unregistered(GenericRecord stock) {
        return new AvroConverter(new SchemaStore.Cache()).write(stock);
    }

    long deadLetters(ConfigurableApplicationContext application) {
        return application
                .getBean(JetStreamOperations.class)
                .execute(connection -> connection
                        .jetStreamManagement()
                        .getStreamInfo(name + "-dead")
                        .getStreamState()
                        .getMsgCount());
    }
}
