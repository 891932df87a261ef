package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Finds the converters of an application: its beans, and those for the formats whose libraries are on its class path.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class PayloadFormats {
    static final String JACKSON = "tools.jackson.databind.json.JsonMapper";
    static final String AVRO_VALIDATOR = "org.apache.avro.util.ClassSecurityValidator";
    private static final String PROTOBUF = "com.google.protobuf.MessageLite";
    private static final String AVRO = "org.apache.avro.generic.IndexedRecord";
    private static final String CLOUD_EVENT = "io.cloudevents.CloudEvent";
    private static final String CLOUD_EVENT_BUILDER = "io.cloudevents.core.builder.CloudEventBuilder";

    static final List<String> LIBRARIES = List.of(JACKSON, PROTOBUF, AVRO, AVRO_VALIDATOR, CLOUD_EVENT_BUILDER);

    private static final ClassValue<Boolean> HAS_FORMAT = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Stream.of(PROTOBUF, AVRO, CLOUD_EVENT).anyMatch(name -> isSubtype(type, name));
        }
    };

    private PayloadFormats() {}

    /**
     * Returns, in this order: the beans of type {@link PayloadConverter}; bytes and strings; CloudEvents, Protobuf and Avro; JSON; and Spring's
     * {@link MessageConverter} beans for the content types that none of these reads.
     *
     * @param mode how CloudEvents are sent
     */
    public static PayloadConverters converters(ConfigurableListableBeanFactory beans, CloudEventMode mode) {
        List<PayloadConverter> own =
                beans.getBeanProvider(PayloadConverter.class).orderedStream().toList();
        List<PayloadConverter> formats = formats(beans, mode);
        MessageConverterBeans ofSpring = new MessageConverterBeans(
                () -> beans.getBeanProvider(MessageConverter.class).orderedStream());
        return isPresent(JACKSON, beans)
                ? Jackson.converters(beans, own, formats, ofSpring)
                : new PayloadConverters(own, formats, ofSpring);
    }

    private static List<PayloadConverter> formats(ConfigurableListableBeanFactory beans, CloudEventMode mode) {
        List<PayloadConverter> formats = new ArrayList<>();
        if (isPresent(CLOUD_EVENT_BUILDER, beans)) {
            formats.add(new CloudEventConverter(mode));
        }
        if (isPresent(PROTOBUF, beans)) {
            formats.add(new ProtobufConverter());
        }
        if (isPresent(AVRO, beans)) {
            formats.add(AvroConverter.withStoresOf(beans));
        }
        return formats;
    }

    private static boolean isPresent(String className, ConfigurableListableBeanFactory beans) {
        return ClassUtils.isPresent(className, beans.getBeanClassLoader())
                && ClassUtils.isPresent(className, PayloadFormats.class.getClassLoader());
    }

    /** Whether a class is a Protobuf message, an Avro record or a CloudEvent. */
    public static boolean hasFormat(Class<?> type) {
        return HAS_FORMAT.get(type);
    }

    /** Whether a type is the SDK's {@code CloudEvent} or one of its implementations. */
    public static boolean isCloudEvent(Type type) {
        return type instanceof Class<?> raw && hasFormat(raw) && isSubtype(raw, CLOUD_EVENT);
    }

    static boolean isProtobuf(Class<?> type) {
        return hasFormat(type) && isSubtype(type, PROTOBUF);
    }

    /** Compares names, so that no library is needed. */
    private static boolean isSubtype(@Nullable Class<?> type, String name) {
        return type != null
                && (type.getName().equals(name)
                        || Stream.of(type.getInterfaces()).anyMatch(parent -> isSubtype(parent, name))
                        || isSubtype(type.getSuperclass(), name));
    }

    /** Separate class, so that the outer class loads without Jackson. */
    private static final class Jackson {
        static PayloadConverters converters(
                BeanFactory beans,
                List<PayloadConverter> own,
                List<PayloadConverter> formats,
                MessageConverterBeans ofSpring) {
            JsonMapper mapper = Objects.requireNonNull(
                    beans.getBeanProvider(JsonMapper.class).getIfAvailable(JsonMapper::shared));
            List<PayloadConverter> last = new ArrayList<>();
            if (!formats.isEmpty()) {
                last.add(new JsonFirstConverter(mapper));
                last.addAll(formats);
                last.add(new ProtobufJsonGuard(mapper));
            }
            last.add(new JacksonConverter(mapper));
            PayloadConverters ofData = new PayloadConverters(own, last, ofSpring);
            last.add(0, new CloudEventDataConverter(mapper, ofData));
            return new PayloadConverters(own, last, ofSpring);
        }
    }
}
