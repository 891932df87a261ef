package dev.natsbroker.broker.release.names;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.replica.RecordFile;
import dev.natsbroker.broker.json.DeclaredMember;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JavaJson;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Where compiled classes write and read JSON that is stored or sent, and which calls they declare. */
final class JsonUses {

    /** All that is passed to these is stored or sent. A new class that passes a type on to one of them belongs here. */
    private static final List<Class<?>> ENCODERS = List.of(JavaJson.class, Codec.class);

    /** Most of {@link GoJson} is the protocol, which the tests on the wire compare with nats-server. In these packages it is stored. */
    private static final List<String> STORING_GO_JSON = List.of(".jetstream.engine.storage.", ".jetstream.store.");

    private final JavaClasses classes;

    JsonUses(List<Path> classFiles) {
        this.classes = ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter().importPaths(classFiles);
        });
    }

    /** Importing all classes takes seconds, so only those are imported that name a class of interest. */
    static JsonUses below(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file :
                    all.filter(each -> each.toString().endsWith(".class")).toList()) {
                if (isOfInterest(file)) {
                    files.add(file);
                }
            }
        }
        return new JsonUses(files);
    }

    private static boolean isOfInterest(Path file) throws IOException {
        String content = Files.readString(file, ISO_8859_1);
        boolean storesGoJson =
                storesGoJson(file.toString().replace(file.getFileSystem().getSeparator(), "."));
        return (storesGoJson && mentions(content, GoJson.class))
                || ENCODERS.stream().anyMatch(type -> mentions(content, type))
                || mentions(content, RecordFile.class)
                || mentions(content, Call.class);
    }

    private static boolean mentions(String content, Class<?> type) {
        return content.contains(type.getName().replace('.', '/'));
    }

    private static boolean storesGoJson(String className) {
        return STORING_GO_JSON.stream().anyMatch(className::contains);
    }

    /** How many places write or read JSON, by the simple name of their top-level class. */
    Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        for (JavaClass type : classes) {
            uses(type).forEach(use -> counts.merge(type.getName().replaceAll(".*\\.|\\$.*", ""), 1, Integer::sum));
        }
        return counts;
    }

    /** The records that those classes name as {@code X.class}, which is how each reader is given its type. */
    List<Class<?>> recordsRead() {
        return classes.stream()
                .filter(type -> uses(type).findAny().isPresent())
                .flatMap(type -> type.getReferencedClassObjects().stream())
                .<Class<?>>map(
                        literal -> literal.getValue().getBaseComponentType().reflect())
                .filter(DeclaredMember::areIn)
                .distinct()
                .toList();
    }

    /** @throws IllegalStateException if a call is created where it cannot be found */
    List<Call<?, ?>> calls() throws ReflectiveOperationException {
        List<Call<?, ?>> calls = new ArrayList<>();
        for (JavaClass type : classes) {
            List<JavaAccess<?>> creations = accessesOut(type)
                    .filter(access -> creates(access, Call.class))
                    .toList();
            if (!creations.isEmpty()) {
                calls.addAll(constantsOf(type, creations));
            }
        }
        return calls;
    }

    private static List<Call<?, ?>> constantsOf(JavaClass type, List<JavaAccess<?>> creations)
            throws ReflectiveOperationException {
        List<Call<?, ?>> constants = new ArrayList<>();
        for (JavaField declared : type.getFields()) {
            if (declared.getRawType().isEquivalentTo(Call.class)
                    && declared.getModifiers().containsAll(Set.of(JavaModifier.STATIC, JavaModifier.FINAL))) {
                Field field = declared.reflect();
                field.setAccessible(true);
                constants.add((Call<?, ?>) field.get(null));
            }
        }
        boolean areAllStatic = creations.stream()
                .allMatch(access -> access.getOrigin().getName().equals("<clinit>"));
        if (!areAllStatic || creations.size() != constants.size()) {
            throw new IllegalStateException(type.getName() + " creates a Call that cannot be found:"
                    + " create each one directly in a static final field of its own");
        }
        return constants;
    }

    private static Stream<JavaAccess<?>> uses(JavaClass type) {
        return accessesOut(type)
                .filter(access -> ENCODERS.stream().anyMatch(access.getTargetOwner()::isEquivalentTo)
                        || creates(access, RecordFile.class)
                        || (access.getTargetOwner().isEquivalentTo(GoJson.class) && storesGoJson(type.getName())));
    }

    /** Calls and method references to other classes. */
    private static Stream<JavaAccess<?>> accessesOut(JavaClass type) {
        return type.getAccessesFromSelf().stream()
                .filter(access -> !access.getTargetOwner().equals(type));
    }

    private static boolean creates(JavaAccess<?> access, Class<?> type) {
        return access.getTargetOwner().isEquivalentTo(type) && access.getName().equals("<init>");
    }
}
