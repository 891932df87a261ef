package dev.natsbroker.spring.support.converter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.message.SchemaStore;
import org.apache.avro.specific.SpecificRecordBase;
import org.apache.avro.util.ClassSecurityValidator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which classes Avro may create in a JVM without its system properties. */
class AvroTrustTest {
    public enum State {
        PAID
    }

    @SuppressWarnings("serial") // never serialized
    public abstract static class Generated extends SpecificRecordBase {
        private final Object[] values = new Object[2];

        @Override
        public Object get(int field) {
            return values[field];
        }

        @Override
        public void put(int field, Object value) {
            values[field] = value;
        }
    }

    public static final class Order extends Generated {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = order("""
                {'name':'next','type':['null','Order'],'default':null},
                {'name':'lines','default':[{'states':{'tea':'PAID'},'link':'urn:tea'}],
                 'type':{'type':'array','items':{'type':'record','name':'Line','fields':[
                   {'name':'states','type':{'type':'map','values':{'type':'enum','name':'State','symbols':['PAID']}}},
                   {'name':'link','type':{'type':'string','java-class':'java.net.URI'}}]}}}""");

        @Override
        public Schema getSchema() {
            return SCHEMA$;
        }
    }

    public static final class Line extends Generated {
        private static final long serialVersionUID = 1L;

        @Override
        public Schema getSchema() {
            return Order.SCHEMA$.getField("lines").schema().getElementType();
        }
    }

    public enum Undeclared {
        ONE
    }

    private static Schema order(String fields) {
        String json =
                "{'type':'record','name':'" + AvroTrustTest.class.getName() + "$.Order','fields':[" + fields + "]}";
        return new Schema.Parser(NameValidator.NO_VALIDATION).parse(json.replace('\'', '"'));
    }

    private static <T> T readDefaultsOf(Schema writer, Class<T> type) {
        SchemaStore.Cache store = new SchemaStore.Cache();
        store.addSchema(writer);
        AvroConverter converter = new AvroConverter(store);
        return type.cast(converter.read(converter.write(new GenericRecordBuilder(writer).build()), type));
    }

    @AfterEach
    void restoreTrust() {
        ClassSecurityValidator.setGlobal(ClassSecurityValidator.DEFAULT);
    }

    @Test
    void shouldCreateTheDeclaredClassAndItsParts() {
        Order order = readDefaultsOf(Order.SCHEMA$, Order.class);

        Line line = (Line) ((List<?>) order.get(1)).get(0);
        assertThat(((Map<?, ?>) line.get(0)).values()).singleElement().isEqualTo(State.PAID);
        assertThat(line.get(1)).isEqualTo(URI.create("urn:tea"));
    }

    @Test
    void shouldTrustNothingThatOnlyTheWriterNames() {
        Schema writer = order("""
                {'name':'other','type':{'type':'enum','name':'Undeclared','symbols':['ONE']},'default':'ONE'},
                {'name':'file','type':{'type':'string','java-class':'java.io.File'},'default':'a'}""");

        readDefaultsOf(writer, Order.class);
        readDefaultsOf(writer, GenericRecord.class);

        assertThat(List.of(Undeclared.class, File.class)).noneMatch(ClassSecurityValidator.getGlobal()::isTrusted);
    }

    @Test
    void shouldKeepWhatTheApplicationTrusts() {
        ClassSecurityValidator.setGlobal(type -> type == UUID.class);

        readDefaultsOf(Order.SCHEMA$, Order.class);

        assertThat(List.of(UUID.class, Order.class)).allMatch(ClassSecurityValidator.getGlobal()::isTrusted);
    }
}
