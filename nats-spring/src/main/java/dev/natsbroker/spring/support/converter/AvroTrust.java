package dev.natsbroker.spring.support.converter;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.util.ClassSecurityValidator;
import org.apache.avro.util.ClassSecurityValidator.ClassSecurityPredicate;

/**
 * Adds the classes that an application declares to those that Avro may create. Avro has one such list for the whole JVM, since 1.12.2. This
 * class keeps only names, and so holds no class loader. Thread-safe.
 */
final class AvroTrust implements ClassSecurityPredicate {
    private static final Object LOCK = new Object();
    private static final Set<String> DECLARED = ConcurrentHashMap.newKeySet();

    private final ClassSecurityPredicate others;

    private AvroTrust(ClassSecurityPredicate others) {
        this.others = others;
    }

    /** @param compiled the schema in a generated class; never one from a store or a bucket, which others can write */
    static void addClassesOf(Schema compiled) {
        Set<String> names = new HashSet<>();
        collect(compiled, names);
        names.forEach(name -> DECLARED.add(withDots(name)));
        synchronized (LOCK) {
            ClassSecurityPredicate global = ClassSecurityValidator.getGlobal();
            if (!(global instanceof AvroTrust)) {
                ClassSecurityValidator.setGlobal(new AvroTrust(global));
            }
        }
    }

    private static void collect(Schema schema, Set<String> names) {
        switch (schema.getType()) {
            case RECORD -> {
                if (names.add(SpecificData.getClassName(schema))) {
                    schema.getFields().forEach(field -> collect(field.schema(), names));
                }
            }
            case ENUM, FIXED -> names.add(SpecificData.getClassName(schema));
            case UNION -> schema.getTypes().forEach(branch -> collect(branch, names));
            case ARRAY -> collect(schema.getElementType(), names);
            case MAP -> collect(schema.getValueType(), names);
            default -> {}
        }
        Stream.of(SpecificData.CLASS_PROP, SpecificData.KEY_CLASS_PROP)
                .map(schema::getProp)
                .filter(Objects::nonNull)
                .forEach(names::add);
    }

    /** Avro also takes the end of a namespace for an enclosing class. */
    private static String withDots(String className) {
        return className.replace('$', '.');
    }

    @Override
    public boolean isTrusted(Class<?> type) {
        return DECLARED.contains(withDots(type.getName())) || others.isTrusted(type);
    }

    @Override
    public void forbiddenClass(String className) {
        others.forbiddenClass(className);
    }
}
