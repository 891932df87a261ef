package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.spring.ReservedPort;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.util.FileSystemUtils;

/** An installed database server as a process, for the tests of a class. They are skipped if it is not installed. */
abstract class DatabaseServer implements BeforeAllCallback, AfterAllCallback {
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final String program;
    private @Nullable Path folder;
    private @Nullable Process process;
    private String url;

    private DatabaseServer(String program) {
        this.program = program;
    }

    static DatabaseServer postgresql() {
        return new DatabaseServer("postgres") {
            @Override
            String start(Path program, int port) throws Exception {
                assertThat(run(program.resolveSibling("initdb"), "-D data -U test -A trust -E UTF8 --locale=C -N")
                                .waitFor())
                        .as(this::log)
                        .isZero();
                run(program, "-D data -F -h 127.0.0.1 -c unix_socket_directories= -p " + port);
                return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test";
            }
        };
    }

    static DatabaseServer mariadb() {
        return new DatabaseServer("mariadbd") {
            @Override
            String start(Path program, int port) throws Exception {
                run(
                        program,
                        "--no-defaults --datadir=./ --socket=socket --skip-grant-tables --bind-address=127.0.0.1"
                                + " --innodb-log-file-size=16M --innodb-flush-log-at-trx-commit=0 --port=" + port);
                return "jdbc:mariadb://127.0.0.1:" + port + "/outbox?user=test&createDatabaseIfNotExist=true";
            }
        };
    }

    /** It runs as root if the tests do, because no other user may read root's cache, where {@code .ci/check-full} installs it. */
    static DatabaseServer mysql() {
        return new DatabaseServer("mysqld") {
            @Override
            String start(Path program, int port) throws Exception {
                String options = "--no-defaults --datadir=" + folder().resolve("data") + (IS_ROOT ? " --user=root" : "")
                        + " --skip-log-bin --performance-schema=OFF --innodb-redo-log-capacity=16M"
                        + " --innodb-doublewrite=OFF --innodb-flush-method=nosync --innodb-flush-log-at-trx-commit=0";
                assertThat(run(program, options + " --initialize-insecure").waitFor())
                        .as(this::log)
                        .isZero();
                run(program, options + " --socket=socket --mysqlx=OFF --bind-address=127.0.0.1 --port=" + port);
                return "jdbc:mysql://127.0.0.1:" + port
                        + "/outbox?user=root&createDatabaseIfNotExist=true&sslMode=DISABLED";
            }

            @Override
            boolean refusesRoot() {
                return false;
            }

            /** MariaDB installs {@code mysqld} as another name of its own server. */
            @Override
            Stream<Path> candidates() {
                String home = System.getProperty("user.home");
                Path cached =
                        Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME", home + "/.cache"), "nats-broker/mysql");
                return Stream.concat(
                        Stream.of(cached.resolve("bin/mysqld"))
                                .filter(any -> Files.exists(cached.resolve("installed"))),
                        super.candidates().filter(program -> !Files.exists(program.resolveSibling("mariadbd"))));
            }
        };
    }

    boolean refusesRoot() {
        return true;
    }

    Path folder() {
        return folder;
    }

    /** Returns the JDBC URL. */
    abstract String start(Path program, int port) throws Exception;

    String url() {
        return url;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        Optional<Path> installed = candidates().filter(Files::isExecutable).findFirst();
        assumeTrue(installed.isPresent(), program + " is not installed");
        folder = Files.createTempDirectory(program);
        if (IS_ROOT && refusesRoot()) {
            Files.setOwner(
                    folder,
                    folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        }
        try (ReservedPort port = new ReservedPort()) {
            url = start(installed.get().toRealPath(), port.number());
            await().failFast(() -> assertThat(process.isAlive()).as(this::log).isTrue())
                    .ignoreExceptions()
                    .until(this::accepts);
        }
    }

    private boolean accepts() throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            return connection.isValid(0);
        }
    }

    Stream<Path> candidates() {
        File[] versions = new File("/usr/lib/postgresql").listFiles();
        Stream<String> debian =
                versions == null ? Stream.empty() : Arrays.stream(versions).map(version -> version + "/bin");
        return Stream.concat(debian, Arrays.stream((System.getenv("PATH") + ":/usr/sbin").split(":")))
                .map(directory -> Path.of(directory, program));
    }

    Process run(Path executable, String arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT && refusesRoot()) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
        }
        command.add(executable.toString());
        command.addAll(List.of(arguments.split(" ")));
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        return process;
    }

    String log() {
        try {
            return Files.readString(folder.resolve("log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (process != null) {
            process.destroy();
            await().until(() -> !process.isAlive());
        }
        FileSystemUtils.deleteRecursively(folder);
    }
}
