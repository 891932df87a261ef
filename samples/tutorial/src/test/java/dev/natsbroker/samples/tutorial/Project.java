package dev.natsbroker.samples.tutorial;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The reader's folder, and what Maven does with it. Maven itself would need the artifacts in the local repository, and a JVM for each
 * step.
 */
final class Project implements AutoCloseable {
    private static final Pattern FILE_COMMENT = Pattern.compile("(?://|#|--|<!--) (add to )?([\\w/.-]+)(?: -->)?\n");

    private final Path folder;
    private @Nullable ConfigurableApplicationContext application;

    Project(Path folder) {
        this.folder = folder;
    }

    void write(String block) throws IOException {
        Matcher comment = FILE_COMMENT.matcher(block);
        assertThat(comment.lookingAt())
                .as("the first line names a file:%n%s", block)
                .isTrue();
        Path file = folder.resolve(comment.group(2));
        if (comment.group(1) == null) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, block);
        } else {
            Files.writeString(file, block, APPEND);
        }
    }

    void restart(String... profiles) throws Exception {
        close();
        ClassLoader classes = compile("src/main");
        application = with(classes, () -> {
            Class<?> main = classes.loadClass("shop.ShopApplication");
            SpringApplication next = new SpringApplication(main);
            next.setMainApplicationClass(main);
            next.setAdditionalProfiles(profiles);
            return next.run();
        });
    }

    /** The HTTP port of the running application. */
    String port() {
        return Objects.requireNonNull(application).getEnvironment().getRequiredProperty("local.server.port");
    }

    /** Returns the line with which Maven sums up the tests. */
    String test() throws Exception {
        TestExecutionSummary summary = with(compile("src"), () -> {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectPackage("shop"))
                                    .build(),
                            listener);
            return listener.getSummary();
        });
        assertThat(summary.getFailures())
                .extracting(TestExecutionSummary.Failure::getException)
                .isEmpty();
        return "[INFO] Tests run: %d, Failures: 0, Errors: 0, Skipped: %d"
                .formatted(summary.getTestsFoundCount(), summary.getTestsSkippedCount());
    }

    private ClassLoader compile(String sources) throws IOException {
        Path classes = Files.createTempDirectory(folder, "classes");
        List<String> arguments =
                new ArrayList<>(List.of("--release", "17", "-parameters", "-proc:none", "-d", classes.toString()));
        try (Stream<Path> files = Files.walk(folder.resolve(sources))) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(status).as(errors.toString(Charset.defaultCharset())).isZero();
        URL resources = folder.resolve("src/main/resources").toUri().toURL();
        return new URLClassLoader(new URL[] {classes.toUri().toURL(), resources}, Project.class.getClassLoader());
    }

    /** Spring and JUnit find classes and resources through the thread's class loader. */
    private static <T> T with(ClassLoader classes, Callable<T> action) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(classes);
        try {
            return action.call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Stops the application. */
    @Override
    public void close() {
        if (application != null) {
            application.close();
        }
    }
}
