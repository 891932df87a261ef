package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script {@code nats-server} in a checkout, with scripts in place of Java and Maven. */
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {
    private static final String TRIM = "-XX:TrimNativeHeapInterval";
    private static final String LIB = "nats-broker-app/target/server/lib";
    private static final String MAKE_JAR = "mkdir -p " + LIB + " && : >" + LIB + "/nats-broker-app-thin.jar\n";

    private static final String CACHES = "nats-broker-app/target/server/cache";
    private static final String[] CLUSTER = {"--routes", "nats://127.0.0.1:1"};

    /**
     * Notes each call, refuses the option in {@code refused}, writes the cache that is asked for, and prints how it was started. A server
     * lives as long as the script {@code life}.
     */
    private static final String JAVA = """
            echo "$*" >>calls
            echo "$LC_ALL" >locale
            for argument in "$@"; do
              [ -f refused ] && [ "$argument" = "$(cat refused)" ] && exit 1
              case $argument in -XX:AOTCacheOutput=*) echo cache >"${argument#*=}" ;; esac
            done
            echo "started with signal $_JAVA_SR_SIGNUM: $*"
            case $* in *natsbroker.training*) ;; *) [ ! -f life ] || sh life ;; esac
            """;

    @TempDir
    Path root;

    private String operatorOptions = "";
    private final Map<String, String> variables = new HashMap<>();

    private record Run(int status, String output) {}

    @BeforeEach
    void makeCheckout() throws IOException {
        Files.writeString(
                root.resolve("nats-server"),
                Files.readString(Path.of("../nats-server"))
                        .replaceAll("/proc/meminfo|/proc/self|/sys/fs|/sys/devices", "machine$0")
                        .replaceAll("(?<= )(/usr/lib/jvm|/usr/bin/java|/opt/|/Library/)", root + "$0"));
        Files.copy(
                Path.of("build.sh"),
                Files.createDirectory(root.resolve("nats-broker-app")).resolve("build.sh"));
        script("jdk/bin/java", JAVA);
        script("jdk/bin/javac", "");
        script("jdk/bin/mvn", MAKE_JAR);
        script("jdk/bin/sleep", "kill $PPID"); // ends the background work of a server that has no life
        javaIs("25.0.1", "Linux", "gnu");
    }

    @ParameterizedTest
    @CsvSource({"25.0.1, Linux, gnu, true, 63", "25, Linux, musl, false, 63", "25, Darwin, default, false, 24"})
    void shouldFitAKnownJavaWithoutAskingIt(String version, String system, String libc, boolean trims, int signal)
            throws Exception {
        javaIs(version, system, libc);
        alreadyBuilt();

        String output = launch().output();

        assertThat(output).startsWith("started with signal " + signal + ":");
        assertThat(output.contains(TRIM)).isEqualTo(trims);
        assertThat(calls()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"my shims/bin, false", "my shims/bin, true", "usr/bin, false"})
    void shouldAskAShimOrTheStubOfMacOsForItsJava(String folder, boolean isJavaHome) throws Exception {
        onlyJavaIs(folder, "echo 'an update is available'; echo \"    java.home = $PWD/jdk\" >&2; echo bye");
        if (isJavaHome) {
            variables.remove("PATH");
            variables.put("JAVA_HOME", root.resolve("my shims").toString());
        }

        assertThat(launch().output()).startsWith("started");
    }

    @ParameterizedTest
    @CsvSource({"17.0.20", "24.0.2"})
    void shouldRefuseAnOlderJava(String version) throws Exception {
        javaIs(version, "Linux", "gnu");
        onlyJavaIs("shims", "echo \"    java.home = $PWD/jdk\"");

        Run run = launch();

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.output()).contains("no Java 25 or later found: install one, or set JAVA_HOME to it");
    }

    @Test
    void shouldPassOverAnOlderJavaInJavaHome() throws Exception {
        alreadyBuilt();
        script("old/bin/java", "exit 1");
        Files.writeString(root.resolve("old/release"), "JAVA_VERSION=\"17.0.20\"\n");
        variables.put("JAVA_HOME", root.resolve("old").toString());

        assertThat(launch().output()).contains("old) has no Java 25 or later: using", "started");
    }

    @Test
    void shouldRepeatWhatAFailingShimSays() throws Exception {
        onlyJavaIs("shims", "echo 'No version is set' >&2; exit 126");

        assertThat(launch().output()).contains("no Java 25 or later found", "shims/java says: No version is set");
    }

    @ParameterizedTest
    @CsvSource({"shims, true", "usr/bin, false"})
    void shouldTakeAnInstalledJavaWithoutAskingTheStubOfMacOs(String folder, boolean isAsked) throws Exception {
        onlyJavaIs(folder, ": >asked; echo broken; exit 1");
        Files.createSymbolicLink(Files.createDirectory(root.resolve("opt")).resolve("jdk"), root.resolve("jdk"));

        assertThat(launch().output()).startsWith("started");
        assertThat(Files.exists(root.resolve("asked"))).isEqualTo(isAsked);
    }

    private void onlyJavaIs(String folder, String body) throws IOException {
        alreadyBuilt();
        script(folder + "/java", body);
        variables.put("JAVA_HOME", "");
        variables.put("PATH", root.resolve(folder) + ":" + root.resolve("jdk/bin") + ":" + System.getenv("PATH"));
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, C.UTF-8, ''",
        "ISO-8859-1, C.UTF-8, ''",
        "ANSI_X3.4-1968, C.UTF-8, C.UTF-8",
        "Cannot set LC_ALL, C.UTF-8, C.UTF-8",
        "US-ASCII, en_US.UTF-8, en_US.UTF-8",
        "not found, none, C.UTF-8"
    })
    void shouldReplaceOnlyALocaleWithoutACharset(String answer, String installed, String chosen) throws Exception {
        script("jdk/bin/locale", "[ \"$LC_ALL\" = %s ] && echo UTF-8 || echo %s".formatted(installed, answer));
        alreadyBuilt();

        assertThat(launch().output()).startsWith("started");
        assertThat(Files.readAllLines(root.resolve("locale"))).containsExactly(chosen);
    }

    @Test
    void shouldWaitForTheBuildOfAnotherLauncher() throws Exception {
        variables.put("NATS_SERVER_CACHE", "off");
        script("jdk/bin/sleep", ": >waiting");
        script("jdk/bin/mvn", "mkdir first && until [ -f waiting ]; do /bin/sleep 0.01; done; : >waiting\n" + MAKE_JAR);
        try (BufferedReader first = start().inputReader(StandardCharsets.UTF_8)) {
            assertThat(first.readLine()).contains("building");

            assertThat(launch().output())
                    .contains("waiting for the build", "started")
                    .doesNotContain("building");
            assertThat(first.readLine()).startsWith("started");
        }
    }

    @Test
    void shouldBuildAfterALauncherWasKilledInItsBuild() throws Exception {
        Path lock =
                Files.createDirectories(root.resolve("nats-broker-app/target")).resolve("build.lock");
        Files.createSymbolicLink(lock, Path.of("99999999"));

        assertThat(launch().output()).contains("building", "started").doesNotContain("waiting");
        assertThat(Files.isSymbolicLink(lock)).isFalse();
    }

    @Test
    void shouldLeaveTheFilesOfATrainingThatStillRuns() throws Exception {
        Path running = Files.createDirectories(
                root.resolve(CACHES + "/core-1." + ProcessHandle.current().pid()));
        Path killed = Files.createDirectories(root.resolve(CACHES + "/core-1.99999999"));

        launch();

        assertThat(running).exists();
        assertThat(killed).doesNotExist();
    }

    @Test
    void shouldLeaveOutWhatAnUnknownJavaRefuses() throws Exception {
        javaIs("99", "Linux", "gnu");
        Files.writeString(root.resolve("refused"), "--sun-misc-unsafe-memory-access=allow");
        alreadyBuilt();

        assertThat(launch().output())
                .contains("started", TRIM, "-XX:G1ExpandByPercentOfAvailable=0")
                .doesNotContain("unsafe-memory-access");
    }

    @Test
    void shouldNotAskAnUnknownJavaThatHasMadeACache() throws Exception {
        javaIs("99", "Linux", "gnu");
        launch();
        Files.delete(root.resolve("calls"));

        assertThat(launch().output()).contains("-XX:AOTCache=");
        assertThat(calls()).hasSize(1);
    }

    @Test
    void shouldTellTheStepsOfTheFirstStartAndMakeOneCache() throws Exception {
        script("jdk/bin/mvn", """
                echo '[WARNING] of no interest'
                echo '[INFO] Building NATS broker engine 0.8.0-SNAPSHOT          [2/5]'
                echo '[INFO] Building jar: /a/b.jar'
                """ + MAKE_JAR);

        List<String> lines = launch("--spring.main.lazy=true").output().lines().toList();

        assertThat(lines)
                .hasSize(4)
                .startsWith(
                        "nats-server: building the application, once",
                        "nats-server:   [2/5] NATS broker engine",
                        "nats-server: making the start cache (full)");
        assertThat(lines.get(3)).contains("/cache/full-").endsWith("--spring.main.lazy=true");
        assertThat(launch().output()).as("a server of another kind").contains("/cache/full-");
    }

    @Test
    void shouldTakeTheCacheWithSpringOnlyIfSpringStartsWithTheServer() throws Exception {
        launch("--make-cache");

        assertThat(launch("-m", "8222", "--addr=127.0.0.1").output()).contains("/cache/core-");
        assertThat(launch("--nats.broker.port=4223").output()).contains("/cache/full-");
        Files.writeString(root.resolve("application.yml"), "");
        assertThat(launch("-m", "8222").output()).contains("/cache/full-");
    }

    @Test
    void shouldShowWhyTheBuildFailed() throws Exception {
        script("jdk/bin/mvn", "echo '[INFO] noise'; echo '[WARNING] a lint'; echo '[ERROR] a cause'; exit 1");

        Run run = launch();

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.output()).contains("a lint", "a cause", "build.log").doesNotContain("noise", "started");
    }

    @Test
    void shouldStartWhenTheFirstCacheCannotBeMade() throws Exception {
        Files.writeString(root.resolve("refused"), "-Dnatsbroker.training=core");

        assertThat(launch().output()).contains("continuing without a cache", "started");
    }

    @Test
    void shouldMakeTheCacheOfAClusterBesideTheRunningServer() throws Exception {
        launch();
        serverOutlivesTraining(CACHES);

        assertThat(launch(CLUSTER).output()).contains("/cache/core-", "advice=It is being made in the background");
        assertThat(launch(CLUSTER).output()).contains("/cache/cluster-").doesNotContain("advice");
    }

    @Test
    void shouldReplaceACacheThatIsOlderThanTheBuild() throws Exception {
        launch(CLUSTER);
        try (Stream<Path> caches = Files.list(root.resolve(CACHES))) {
            Files.setLastModifiedTime(caches.findAny().orElseThrow(), FileTime.fromMillis(0));
        }
        Files.delete(root.resolve("calls"));
        serverOutlivesTraining(CACHES);

        assertThat(launch(CLUSTER).output()).contains("in the background").doesNotContain("AOTCache=");
        assertThat(launch(CLUSTER).output()).contains("/cache/cluster-");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldTrainAgainIfAnotherProgramHasTheProcessIdOfAKilledTraining() throws Exception {
        launch();
        String otherProgram = Long.toString(ProcessHandle.current().pid());
        Files.createSymbolicLink(root.resolve(CACHES).resolve("training"), Path.of(otherProgram));
        serverOutlivesTraining(CACHES);

        launch(CLUSTER);

        assertThat(launch(CLUSTER).output()).contains("/cache/cluster-");
    }

    @Test
    void shouldNotRepeatATrainingThatHasFailed() throws Exception {
        launch();
        Files.writeString(root.resolve("refused"), "-Dnatsbroker.training=cluster");
        serverOutlivesTraining(CACHES);

        launch(CLUSTER);

        assertThat(launch(CLUSTER).output()).contains("--make-cache", ".failed says why the last attempt failed");
    }

    @Test
    void shouldKeepTheCacheOfAReadOnlyInstallationInTheUsersDirectory() throws Exception {
        alreadyBuilt();
        Files.createFile(root.resolve(CACHES));
        serverOutlivesTraining("user/nats-broker" + root.resolve(CACHES).getParent());

        launch(CLUSTER);

        assertThat(launch(CLUSTER).output()).contains("-XX:AOTCache=" + root.resolve("user"));
    }

    @Test
    void shouldNotTrainInTheMemoryOfASmallServer() throws Exception {
        machineHas(2048, 2);
        alreadyBuilt();

        assertThat(launch(CLUSTER).output()).contains("--make-cache", "less than 4 GiB");
    }

    @Test
    void shouldFindTheRoutesInAnIncludedFile() throws Exception {
        Files.createDirectory(root.resolve("etc"));
        Files.writeString(root.resolve("etc/nats.conf"), "include \"./cluster.conf\";\n");
        Files.writeString(root.resolve("etc/cluster.conf"), "cluster { routes: [] }\n");

        assertThat(launch("-c", "etc/nats.conf").output()).contains("/cache/cluster-");
    }

    /** The training waits until the server runs, and the server until the training has ended. */
    private void serverOutlivesTraining(String caches) throws IOException {
        script("jdk/bin/sleep", "until [ -f running ]; do /bin/sleep 0.01; done");
        script("life", """
                : >running
                until grep -q training=cluster calls && [ ! -L '%s/training' ]; do /bin/sleep 0.01; done
                """.formatted(caches));
    }

    @ParameterizedTest
    @CsvSource({
        "400, 2, 0::/, memory.max, max, -XX:+UseSerialGC",
        "8192, 2, 0::/, memory.max, max, -XX:+UseG1GC -XX:MaxNewSize=48m",
        "8192, 8, 0::/, memory.max, max, -XX:+UseG1GC -XX:MaxNewSize=192m",
        "262144, 64, 0::/, memory.max, max, -XX:+UseG1GC -XX:MaxNewSize=1536m",
        "262144, 64, 0::/, memory.max, 4294967296, -XX:+UseG1GC -XX:MaxNewSize=96m",
        "262144, 64, 0::/, memory.max, 1073741824, -XX:+UseG1GC -XX:MaxNewSize=48m",
        "8192, 8, 0::/, memory.max, 536870912, -XX:+UseG1GC -XX:MaxNewSize=32m",
        "8192, 8, 0::/, memory.max, 268435456, -XX:+UseSerialGC",
        "8192, 2, 0::/system.slice/nats.service, system.slice/memory.max, 268435456, -XX:+UseSerialGC",
        "8192, 2, 4:memory:/docker/1, memory/memory.limit_in_bytes, 268435456, -XX:+UseSerialGC",
        "8192, 2, 4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, -XX:+UseG1GC"
    })
    void shouldChooseTheCollectorByMemoryAndProcessors(
            int mebibytes, int processors, String group, String limitFile, String limit, String expected)
            throws Exception {
        machineHas(mebibytes, processors);
        machineFile("proc/self/cgroup", group);
        machineFile("sys/fs/cgroup/" + limitFile, limit);
        alreadyBuilt();

        assertThat(launch().output()).startsWith("started").contains(expected).containsOnlyOnce("GC ");
    }

    @ParameterizedTest
    @CsvSource({
        "64, '', +",
        "128, '', -",
        "128, -Xmx8g, +",
        "128, -Xmx8g -Xmx40000m, -",
        "128, -XX:MaxRAMPercentage=12.5, +",
        "64, -XX:MaxRAMPercentage=75, -",
        "64, -XX:MaxHeapSize=51539607552, -",
        "128, -XX:MaxRAM=1g, +",
        "128, -Xmxlots, +"
    })
    void shouldCompressPointersOnlyIfThatDoesNotLimitTheHeap(int gibibytes, String options, String sign)
            throws Exception {
        machineHas(gibibytes * 1024, 2);
        operatorOptions = options;
        alreadyBuilt();

        assertThat(launch().output()).startsWith("started").contains("-XX:" + sign + "UseCompressedOops");
    }

    @ParameterizedTest
    @CsvSource({
        "1, '', -XX:CICompilerCount=2",
        "1, -XX:CICompilerCount=6, -XX:CICompilerCount=6",
        "64, -XX:MaxRAM=1g, -XX:CICompilerCount=2",
        "64, '', ''"
    })
    void shouldStartFewCompilersInASmallPodOnALargeNode(int gibibytes, String options, String expected)
            throws Exception {
        machineHas(gibibytes * 1024, 64);
        operatorOptions = options;
        alreadyBuilt();

        String[] words = launch().output().split("\\s+", -1);

        assertThat(Stream.of(words)
                        .filter(word -> word.contains("CICompilerCount"))
                        .collect(Collectors.joining()))
                .isEqualTo(expected);
    }

    @Test
    void shouldKeepTheCollectorOfTheOperator() throws Exception {
        operatorOptions = "-XX:+UseZGC";
        alreadyBuilt();

        assertThat(launch().output()).contains("-XX:+UseZGC").doesNotContain("G1", "Serial", "MaxNewSize");
    }

    @ParameterizedTest
    @CsvSource({
        "'', true",
        "-XX:MaxHeapFreeRatio=40, false",
        "-Xmaxf0.4, false",
        "@jvm.options, false",
        "-XX:VMOptionsFile=jvm.options, false",
        "-XX:+UseSerialGC, false"
    })
    void shouldLeaveShrinkingToAnIdleServerUnlessTheOperatorMayHaveChosenTheRatios(String options, boolean expected)
            throws Exception {
        machineHas(8192, 2);
        operatorOptions = options;
        alreadyBuilt();

        String output = launch().output();

        assertThat(output).startsWith("started");
        assertThat(output.contains("-XX:MinHeapFreeRatio=60 -XX:MaxHeapFreeRatio=80"))
                .isEqualTo(expected);
        assertThat(output.contains("-Dnatsbroker.heap.shrinks-when-idle=true")).isEqualTo(expected);
    }

    @Test
    void shouldUseACacheThatALargerMachineHasMade() throws Exception {
        machineHas(8192, 2);
        launch();

        machineHas(256, 2);

        assertThat(launch().output()).contains("-XX:+UseSerialGC", "-XX:AOTCache=");
    }

    private void machineHas(int mebibytes, int processors) throws IOException {
        machineFile("proc/meminfo", "MemTotal:    " + mebibytes * 1024 + " kB");
        for (int i = 0; i < processors; i++) {
            machineFile("sys/devices/system/cpu/cpu" + i + "/online", "1");
        }
    }

    private void machineFile(String name, String line) throws IOException {
        Path file = root.resolve("machine").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, line + "\n");
    }

    private void javaIs(String version, String system, String libc) throws IOException {
        Files.write(
                root.resolve("jdk/release"),
                List.of("JAVA_VERSION=\"" + version + '"', "LIBC=\"" + libc + '"', "OS_NAME=\"" + system + '"'));
    }

    private void alreadyBuilt() throws IOException {
        Files.createFile(Files.createDirectories(root.resolve(LIB)).resolve("nats-broker-app-thin.jar"));
    }

    private void script(String name, String body) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + body);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(root.resolve("calls"));
    }

    private Run launch(String... flags) throws IOException, InterruptedException {
        Process process = start(flags);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }

    private Process start(String... flags) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("sh", root.resolve("nats-server").toString()));
        command.addAll(List.of(flags));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("JAVA_HOME", root.resolve("jdk").toString());
        environment.put("PATH", root.resolve("jdk/bin") + ":" + System.getenv("PATH"));
        environment.put("XDG_CACHE_HOME", root.resolve("user").toString());
        environment.put("NATS_SERVER_JAVA_OPTS", operatorOptions);
        environment.putAll(variables);
        return builder.start();
    }
}
