package dev.natsbroker.spring.support.converter;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.DatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.message.BinaryMessageEncoder;
import org.apache.avro.message.MessageEncoder;
import org.apache.avro.message.SchemaStore;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecord;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentLruCache;
import org.springframework.util.function.SingletonSupplier;

/**
 * Converts Avro records to and from the single-object encoding, which has the fingerprint of the writer's schema. A generated class reads its
 * own schema, and those versions of it that the {@link SchemaStore} has. A {@code GenericRecord} reads every schema of the store. Only the
 * schema of the declared class decides which classes are made, never that of the writer. Avro is told to trust those classes.
 *
 * <p>As a bean of an application with a schema bucket, it also registers the schemas that it writes there, and looks up those that it reads.
 *
 * @since 0.4.0
 */
public final class AvroConverter implements PayloadConverter, BeanFactoryAware {
    private static final short MARKER = (short) 0xC301;
    private static final int HEADER_LENGTH = Short.BYTES + Long.BYTES;
    private static final int ENCODERS_MAX = 1_000;
    private static final boolean RESTRICTS_CLASSES =
            ClassUtils.isPresent(PayloadFormats.AVRO_VALIDATOR, AvroConverter.class.getClassLoader());

    private record Written(Class<?> type, Schema schema) {}

    /** A reader that was made before the registry had found its schema is not used afterwards, because its logical types are unchecked. */
    private record Read(Class<?> type, long fingerprint, boolean isFound) {}

    private final SchemaStore schemas;
    private final ConcurrentLruCache<Written, MessageEncoder<Object>> encoders =
            new ConcurrentLruCache<>(ENCODERS_MAX, AvroConverter::newEncoder);
    /** Bounded by the store: an unknown fingerprint leaves no entry. */
    private final Map<Read, DatumReader<?>> readers = new ConcurrentHashMap<>();

    /** Null unless this is a bean. It is resolved on first use, because the registry needs a connection. */
    private volatile @Nullable Supplier<Optional<SchemaRegistry>> registry;

    /** Creates a converter that finds the schemas of other writers in {@code schemas}. */
    public AvroConverter(SchemaStore schemas) {
        this.schemas = schemas;
    }

    /** The beans are looked up when a schema is needed, so that a store may itself use NATS, to read a bucket for example. */
    static AvroConverter withStoresOf(BeanFactory beans) {
        AvroConverter converter = new AvroConverter(new StoreBeans(beans.getBeanProvider(SchemaStore.class)));
        converter.setBeanFactory(beans);
        return converter;
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public void setBeanFactory(BeanFactory beans) {
        registry = SingletonSupplier.of(() ->
                Optional.ofNullable(beans.getBeanProvider(SchemaRegistry.class).getIfAvailable()));
    }

    boolean isBean() {
        return registry != null;
    }

    private @Nullable SchemaRegistry registry() {
        Supplier<Optional<SchemaRegistry>> bean = registry;
        return bean == null ? null : bean.get().orElse(null);
    }

    @Override
    public String contentType() {
        return MediaTypes.AVRO;
    }

    @Override
    public boolean canWrite(Class<?> type) {
        return IndexedRecord.class.isAssignableFrom(type);
    }

    @Override
    public byte[] write(Object value) {
        Schema schema = ((IndexedRecord) value).getSchema();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            encoders.get(new Written(value.getClass(), schema)).encode(value, bytes);
        } catch (IOException | RuntimeException e) {
            throw new PayloadConversionException(
                    "Record " + schema.getFullName() + " cannot be written as Avro: " + e.getMessage(), e);
        }
        SchemaRegistry shared = registry();
        if (shared != null) {
            shared.register(schema);
        }
        return bytes.toByteArray();
    }

    private static MessageEncoder<Object> newEncoder(Written record) {
        return new BinaryMessageEncoder<>(modelOf(record.type()), record.schema());
    }

    private static GenericData modelOf(Class<?> type) {
        return isGenerated(type) ? SpecificData.getForClass(type) : GenericData.get();
    }

    private static boolean isGenerated(Class<?> type) {
        return SpecificRecord.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers());
    }

    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return type instanceof Class<?> raw
                && canWrite(raw)
                && (isGenerated(raw) || raw.isAssignableFrom(GenericData.Record.class));
    }

    @Override
    public boolean canReadPayload(Payload payload, Type type) {
        return canRead(type, payload.contentType()) && (hasHeader(payload.bytes()) || !MediaTypes.isJson(payload));
    }

    private static boolean hasHeader(byte[] payload) {
        return payload.length >= HEADER_LENGTH && ByteBuffer.wrap(payload).getShort() == MARKER;
    }

    /** Avro's own {@code BinaryMessageDecoder} reads from a stream, and so allocates whatever length a damaged payload states. */
    @Override
    public Object read(byte[] payload, Type type) {
        if (!hasHeader(payload)) {
            throw unreadable(type, "it does not begin with C3 01 and a fingerprint, as a single object does", null);
        }
        long fingerprint =
                ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).getLong(Short.BYTES);
        SchemaRegistry shared = registry();
        DatumReader<?> reader =
                readerOf(new Read((Class<?>) type, fingerprint, shared != null && shared.hasFound(fingerprint)));
        try {
            return reader.read(
                    null,
                    DecoderFactory.get().binaryDecoder(payload, HEADER_LENGTH, payload.length - HEADER_LENGTH, null));
        } catch (IOException | RuntimeException | StackOverflowError e) { // Avro does not limit the depth of records
            throw unreadable(type, e.toString(), e);
        }
    }

    /** Not {@code computeIfAbsent}, which would keep other threads waiting while a store asks its registry. */
    private DatumReader<?> readerOf(Read read) {
        DatumReader<?> reader = readers.get(read);
        if (reader == null) {
            reader = newReader(read.type(), read.fingerprint());
            readers.put(read, reader);
        }
        return reader;
    }

    private DatumReader<?> newReader(Class<?> type, long fingerprint) {
        Schema own = isGenerated(type) ? SpecificData.getForClass(type).getSchema(type) : null;
        Schema local = own != null && SchemaNormalization.parsingFingerprint64(own) == fingerprint
                ? own
                : schemas.findByFingerprint(fingerprint);
        SchemaRegistry shared = registry();
        Schema writer = shared == null ? local : shared.findWriter(fingerprint, local, own);
        if (writer == null && shared != null) {
            String key = HexFormat.of().toHexDigits(Long.reverseBytes(fingerprint));
            throw unreadable(
                    type, "the schema bucket has no key " + key + "; its sender has to register its schema", null);
        }
        if (writer == null) {
            throw unreadable(
                    type,
                    "the schema with fingerprint " + fingerprint + " is unknown; add it to a bean of type "
                            + SchemaStore.class.getName(),
                    null);
        }
        // Avro would read any other record as this one if the defaults make up for its fields.
        if (writer.getType() != Schema.Type.RECORD
                || (own != null && !SchemaCompatibility.schemaNameEquals(own, writer))) {
            throw unreadable(type, "it is of type " + writer.getFullName(), null);
        }
        if (own != null && RESTRICTS_CLASSES) {
            AvroTrust.addClassesOf(own);
        }
        return modelOf(type).createDatumReader(writer, own == null ? writer : own);
    }

    private static PayloadConversionException unreadable(Type type, String reason, @Nullable Throwable cause) {
        return new PayloadConversionException(
                "Payload cannot be read as Avro of type " + type.getTypeName() + ": " + reason, cause);
    }

    private record StoreBeans(ObjectProvider<SchemaStore> stores) implements SchemaStore {
        @Override
        public @Nullable Schema findByFingerprint(long fingerprint) {
            return stores.orderedStream()
                    .map(store -> store.findByFingerprint(fingerprint))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
    }
}
