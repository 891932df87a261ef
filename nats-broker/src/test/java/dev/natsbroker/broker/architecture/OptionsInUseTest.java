package dev.natsbroker.broker.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.jetstream.engine.AssetHeap;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What can be configured is read by a part of the server that acts on it, not only checked, stored or shown. */
@Tag("full")
class OptionsInUseTest {

    private static final String CONFIG = PackageTable.BASE + ".config";
    private static final String JETSTREAM = PackageTable.BASE + ".jetstream";

    /** The components that no part of the engine reads directly. */
    private static final Set<String> EXCEPTIONS = Set.of(
            // Named in a warning by OptionsCheck.
            "ClusterOptions.writeTimeout",
            "LimitOptions.disableMatchCache",
            "LogOptions.traceVerbose",
            // Read by the application, which owns the process and its log.
            "LogOptions.debug",
            "LogOptions.logFile",
            "LogOptions.logTime",
            "LogOptions.logTimeUtc",
            "LogOptions.maxFiles",
            "LogOptions.remoteSyslog",
            "LogOptions.sizeLimitBytes",
            "LogOptions.syslog",
            "ProcessOptions.pidFile",
            "ProcessOptions.portsFileDir",
            // About monitoring itself.
            "JetStreamMeterOptions.maxConsumers",
            "JetStreamMeterOptions.maxStreams",
            "MonitorOptions.statusPage",
            // Read by the checks of the options, or by a method that answers for several records.
            "ExportOptions.accountTokenPosition",
            "ExportOptions.accounts",
            "WebSocketOptions.noTls");

    @Test
    void shouldReadEachComponentOfTheOptionsOutsideTheirPackage() {
        Set<String> unread = unreadBelow(
                BrokerOptions.class,
                List.of(CONFIG, PackageTable.BASE + ".monitoring.pages", PackageTable.BASE + ".monitoring.jetstream"));

        assertThat(unread).containsExactlyInAnyOrderElementsOf(EXCEPTIONS);
    }

    @Test
    void shouldReadEachDeclaredOption() {
        List<JavaField> options = PackageDependenciesTest.ENGINE.stream()
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getRawType().isEquivalentTo(Option.class)
                        && field.getModifiers().contains(JavaModifier.PUBLIC))
                .toList();

        assertThat(options)
                .hasSizeGreaterThan(150)
                .filteredOn(option -> option.getAccessesToSelf().stream()
                        .allMatch(access -> access.getOrigin().getName().equals("<clinit>")))
                .as("options that no method reads")
                .isEmpty();
    }

    @Test
    void shouldReadEachFieldOfAStreamAndOfAConsumerOutsideTheirChecks() {
        // The heap estimate measures a field whether or not anything acts on it.
        List<String> passive = List.of(
                JETSTREAM + ".model",
                JETSTREAM + ".rules",
                PackageTable.BASE + ".monitoring",
                AssetHeap.class.getName());

        // A description is only there to be shown.
        assertThat(unreadBelow(StreamConfig.class, passive)).containsExactly("StreamConfig.description");
        // Consumers read the limits through ParallelKeys and SubjectLimitRules, which also know their metadata keys.
        assertThat(unreadBelow(ConsumerConfig.class, passive))
                .containsExactly("ConsumerConfig.maxAckPending", "ConsumerConfig.maxAckPendingPerSubject");
    }

    @Test
    void shouldReadEachClaimThatATokenKeeps() throws IOException {
        Path folder = Path.of("src/main/java/dev/natsbroker/broker/jwt");
        Path shapes = folder.resolve("ClaimShapes.java");
        Set<String> unread = wordsOf(shapes);
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(file -> !file.equals(shapes)).forEach(file -> unread.removeAll(wordsOf(file)));
        }

        assertThat(unread).as("values that the shapes check themselves").containsExactly("headers", "user_scope");
    }

    private static Set<String> wordsOf(Path source) {
        return Pattern.compile("\"([a-z_]+)\"")
                .matcher(SourceTree.read(source))
                .results()
                .map(word -> word.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The components of {@code root} and of the records in it that only the {@code passive} packages and classes read. */
    private static Set<String> unreadBelow(Class<?> root, List<String> passive) {
        Set<Class<?>> records = new HashSet<>();
        collect(root, records);
        Set<String> unread = new TreeSet<>();
        for (Class<?> record : records) {
            JavaClass type = PackageDependenciesTest.ENGINE.get(record);
            for (RecordComponent component : record.getRecordComponents()) {
                if (!isRead(type, component.getName(), passive)) {
                    unread.add(record.getSimpleName() + "." + component.getName());
                }
            }
        }
        return unread;
    }

    private static void collect(Type type, Set<Class<?>> records) {
        if (type instanceof ParameterizedType generic) {
            Arrays.stream(generic.getActualTypeArguments()).forEach(argument -> collect(argument, records));
        } else if (type instanceof Class<?> plain && plain.isRecord() && records.add(plain)) {
            Arrays.stream(plain.getRecordComponents())
                    .forEach(component -> collect(component.getGenericType(), records));
        }
    }

    /** By its accessor, or by a method of the record that derives an answer from it; one that copies the record does not count. */
    private static boolean isRead(JavaClass record, String component, List<String> passive) {
        return record.getField(component).getAccessesToSelf().stream()
                .map(JavaAccess::getOrigin)
                .filter(JavaMethod.class::isInstance)
                .map(JavaMethod.class::cast)
                .filter(method -> !method.getRawReturnType().equals(record)
                        && !method.getName().matches("toBuilder|toString|equals|hashCode"))
                .flatMap(method -> method.getAccessesToSelf().stream())
                .map(access -> access.getOriginOwner().getName())
                .anyMatch(reader -> passive.stream().noneMatch(reader::startsWith));
    }
}
