package dev.natsbroker.spring.support.converter;

import static dev.natsbroker.spring.support.converter.Converters.sent;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.protobuf.MessageLite;
import com.google.protobuf.StringValue;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.Arrays;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.message.SchemaStore;
import org.apache.avro.specific.SpecificRecordBase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.messaging.support.MessageBuilder;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

@Tag("full")
class ProtobufAndAvroTest {
    private static final Schema OLD_STOCK = SchemaBuilder.record("Stock")
            .fields()
            .name("note")
            .type()
            .stringBuilder()
            .prop("java-class", "java.io.File")
            .endString()
            .noDefault()
            .endRecord();

    /** What Avro's compiler makes of a schema, as far as a converter needs it. */
    public static final class Stock extends SpecificRecordBase {
        private static final long serialVersionUID = 1L;

        public static final Schema SCHEMA$ = SchemaBuilder.record("Stock")
                .namespace(ProtobufAndAvroTest.class.getName() + "$")
                .fields()
                .name("count")
                .type()
                .intType()
                .intDefault(-1)
                .endRecord();

        private int count;

        public Stock() {}

        Stock(int count) {
            this.count = count;
        }

        public int getCount() {
            return count;
        }

        public void setCount(int count) {
            this.count = count;
        }

        @Override
        public Schema getSchema() {
            return SCHEMA$;
        }

        @Override
        public Object get(int field) {
            return count;
        }

        @Override
        public void put(int field, Object value) {
            count = (Integer) value;
        }
    }

    @JsonIgnoreProperties({"schema", "specificData"})
    interface WithoutSchema {}

    static final class FromJson extends ValueDeserializer<StringValue> {
        @Override
        public StringValue deserialize(JsonParser json, DeserializationContext context) {
            return StringValue.of(context.readTree(json).path("value").asString(""));
        }
    }

    interface Listener {
        void on(List<StringValue> batch);
    }

    private final PayloadConverters converters = Converters.withBeans();

    private static PayloadConverters knowing(Schema schema) {
        SchemaStore.Cache store = new SchemaStore.Cache();
        store.addSchema(schema);
        return Converters.withBeans(store);
    }

    private static GenericRecord oldStock() {
        return new GenericRecordBuilder(OLD_STOCK).set("note", "dry").build();
    }

    @Test
    void shouldReadProtobufWhateverItIsCalled() {
        byte[] tea = converters.write(StringValue.of("tea")).bytes();

        assertThat(Arrays.asList(null, "application/protobuf; proto=java.io.File", "application/octet-stream"))
                .map(type -> converters.<StringValue>read(tea, type, StringValue.class))
                .containsOnly(StringValue.of("tea"));
        assertThat(converters.<StringValue>read(new byte[0], null, StringValue.class))
                .isEqualTo(StringValue.of(""));
        assertThat(converters.contentTypeOf(StringValue.class)).isEqualTo("application/x-protobuf");
    }

    @Test
    void shouldNotTakeAMessageWithoutAValueForOneOfDefaults() {
        assertThat(List.of(NatsHeaders.NO_VALUE, "KV-Operation", "Nats-Msg-Size"))
                .map(header -> new Payload(new byte[0], null, new Headers().put(header, "1")))
                .allSatisfy(payload -> assertThatThrownBy(() -> converters.read(payload, StringValue.class))
                        .hasMessageContaining("has no value"));
    }

    @Test
    void shouldReadJsonAsProtobufOnlyWithAMapperThatCan() {
        byte[] json = "{\"value\":\"tea\"}".getBytes(UTF_8);
        PayloadConverters taught = Converters.withBeans(JsonMapper.builder()
                .addModule(new SimpleModule().addDeserializer(StringValue.class, new FromJson()))
                .build());

        assertThat(Arrays.asList(null, "application/json"))
                .allSatisfy(type -> assertThatThrownBy(() -> converters.read(json, type, StringValue.class))
                        .isInstanceOf(PayloadConversionException.class)
                        .hasMessageContaining("is a Protobuf message"))
                .map(type -> taught.<StringValue>read(json, type, StringValue.class))
                .containsOnly(StringValue.of("tea"));
    }

    @Test
    void shouldRegisterWhatANativeImageNeeds() throws Exception {
        RuntimeHints hints = new RuntimeHints();

        new PayloadFormatsRuntimeHints().registerHints(hints, getClass().getClassLoader());
        new ListenerReflectiveProcessor()
                .registerReflectionHints(hints.reflection(), Listener.class.getMethod("on", List.class));

        assertThat(reflection().onType(MessageLite.class)).accepts(hints);
        assertThat(reflection().onMethodInvocation(StringValue.class.getMethod("getDefaultInstance")))
                .accepts(hints);
    }

    @Test
    void shouldNeedAGeneratedClassForProtobuf() {
        assertThatThrownBy(() -> converters.read(new byte[0], "application/x-protobuf", MessageLite.class))
                .isInstanceOf(PayloadConversionException.class)
                .hasMessageContaining("declare a generated class");
    }

    @Test
    void shouldNotAnnounceProtobufAsTheJsonOfAnotherMessage() {
        Object result = MessageBuilder.withPayload(StringValue.of("tea"))
                .setHeader("contentType", "application/json")
                .build();

        assertThat(sent(converters, result).getHeaders().get("Content-Type")).containsExactly("application/x-protobuf");
    }

    @Test
    void shouldReadAnAvroRecordWithItsOwnSchema() {
        Message message = sent(converters, new Stock(3));

        assertThat(message.getData()).startsWith(0xC3, 0x01).hasSize(11);
        assertThat(converters.<Stock>read(message.getData(), null, Stock.class)).isEqualTo(new Stock(3));
    }

    @Test
    void shouldReadAnEarlierSchemaOnlyIfTheStoreHasIt() {
        Message message = sent(converters, oldStock());

        assertThat(knowing(OLD_STOCK).<Stock>read(message, Stock.class)).isEqualTo(new Stock(-1));
        assertThatThrownBy(() -> converters.read(message, Stock.class))
                .isInstanceOf(PayloadConversionException.class)
                .hasMessageContaining("SchemaStore");
    }

    @Test
    void shouldMakeNoClassThatTheSchemaOfTheWriterNames() {
        GenericRecord old = knowing(OLD_STOCK).read(sent(converters, oldStock()), GenericRecord.class);
        GenericRecord current = knowing(Stock.SCHEMA$).read(sent(converters, new Stock(3)), GenericRecord.class);

        assertThat(old.get("note")).isInstanceOf(CharSequence.class).hasToString("dry");
        assertThat(current).isNotInstanceOf(Stock.class);
    }

    @Test
    void shouldNotTakeAnotherRecordForTheDeclaredOne() {
        Schema other = SchemaBuilder.record("Refund").fields().endRecord();
        Message message = sent(converters, new GenericRecordBuilder(other).build());

        assertThatThrownBy(() -> knowing(other).read(message, Stock.class)).hasMessageContaining("of type Refund");
    }

    @Test
    void shouldRejectALengthBeyondThePayload() {
        byte[] damaged = Arrays.copyOf(converters.writeWithoutHeaders(oldStock()), 15);
        System.arraycopy(new byte[] {-2, -1, -1, -1, 7}, 0, damaged, 10, 5);

        assertThatThrownBy(() -> knowing(OLD_STOCK).read(damaged, null, GenericRecord.class))
                .isInstanceOf(PayloadConversionException.class)
                .hasMessageContaining("bytes are available");
    }

    @Test
    void shouldKeepTheJsonThatAnApplicationHasTaughtItsMapper() {
        PayloadConverters taught = Converters.withBeans(JsonMapper.builder()
                .addMixIn(SpecificRecordBase.class, WithoutSchema.class)
                .addModule(new SimpleModule().addSerializer(MessageLite.class, ToStringSerializer.instance))
                .build());

        byte[] stored = taught.writeWithoutHeaders(new Stock(3));

        assertThat(stored).asString(UTF_8).isEqualTo("{\"count\":3}");
        assertThat(taught.<Stock>read(stored, null, Stock.class)).isEqualTo(new Stock(3));
        assertThat(taught.write(StringValue.of("tea")).contentType()).isEqualTo("application/json");
    }

    @Test
    void shouldPreferTheConverterOfTheApplication() {
        JsonMapper asText = JsonMapper.builder()
                .addModule(new SimpleModule().addSerializer(Object.class, ToStringSerializer.instance))
                .build();
        PayloadConverters own = Converters.withBeans(new JacksonConverter(asText));

        assertThat(List.of(StringValue.class, Stock.class))
                .map(own::contentTypeOf)
                .containsOnly("application/json");
    }
}
