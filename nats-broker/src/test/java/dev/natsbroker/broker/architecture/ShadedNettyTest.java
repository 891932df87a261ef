package dev.natsbroker.broker.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaStaticInitializer;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The server's build removes the copies of Netty and gRPC that Ratis bundles, so code that uses them fails with a {@link NoClassDefFoundError}.
 * The other tests have the whole jar on their class path, or may never take such a path.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShadedNettyTest {
    private static final String REMOVED = "org.apache.ratis.thirdparty.io.";
    private static final String OWN = "dev.natsbroker.broker.replication";

    /** Ratis creates its server by reflection, so all of it counts as reachable. */
    private static final String SERVER = "org.apache.ratis.server.impl";

    /** Never runs, because {@code LogPlug} installs another log first. */
    private static final String CREATES_RATIS_LOG = SERVER + ".ServerState.initRaftLog(";

    /** For each method that can lead to a removed class, the calls that do so. */
    private final Map<JavaCodeUnit, String> paths = new HashMap<>();

    private final Queue<JavaCodeUnit> unvisited = new ArrayDeque<>();

    @BeforeAll
    void followCallsBackwards() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                .withImportOption(location -> !location.contains("/thirdparty/") && !location.contains("/proto/"))
                .importPackages("org.apache.ratis", OWN);
        for (JavaClass type : classes) {
            for (JavaAccess<?> access : type.getAccessesFromSelf()) {
                if (access.getTargetOwner().getName().startsWith(REMOVED)) {
                    note(access.getOrigin(), access.getTarget().getFullName());
                }
            }
        }
        while (!unvisited.isEmpty()) {
            JavaCodeUnit used = unvisited.remove();
            if (!used.getFullName().startsWith(CREATES_RATIS_LOG)) {
                usersOf(used).forEach(user -> note(user, paths.getOrDefault(used, "")));
            }
        }
    }

    private void note(JavaCodeUnit user, String path) {
        if (paths.putIfAbsent(user, user.getFullName() + "\n  -> " + path) == null) {
            unvisited.add(user);
        }
    }

    /** A call through a supertype names no implementation, so whoever creates the object counts as a caller. */
    private static Stream<? extends JavaCodeUnit> usersOf(JavaCodeUnit used) {
        JavaClass owner = used.getOwner();
        if (used instanceof JavaStaticInitializer) {
            return owner.getAccessesToSelf().stream().map(JavaAccess::getOrigin);
        }
        Stream<JavaCodeUnit> callers = used.getAccessesToSelf().stream().map(JavaAccess::getOrigin);
        return overrides(used) ? Stream.concat(callers, owner.getConstructors().stream()) : callers;
    }

    private static boolean overrides(JavaCodeUnit method) {
        JavaClass owner = method.getOwner();
        return Stream.concat(owner.getAllRawSuperclasses().stream(), owner.getAllRawInterfaces().stream())
                .flatMap(supertype -> supertype.getMethods().stream())
                .anyMatch(inherited -> inherited.getName().equals(method.getName()));
    }

    @Test
    void shouldReachNoRemovedClass() {
        // when
        List<String> reachable = paths.values().stream()
                .filter(path -> path.startsWith(OWN) || path.startsWith(SERVER))
                .filter(path -> !path.startsWith(CREATES_RATIS_LOG))
                .toList();

        // then
        assertThat(reachable)
                .as("calls that lead to classes which nats-broker-app/pom.xml removes: avoid them, or keep the classes")
                .isEmpty();
    }

    /** Without this, a copy of Netty under another name would pass unnoticed. */
    @Test
    void shouldFindThatTheLogOfRatisUsesNetty() {
        assertThat(paths.values()).anyMatch(path -> path.startsWith(CREATES_RATIS_LOG));
    }
}
