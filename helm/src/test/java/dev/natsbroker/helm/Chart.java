package dev.natsbroker.helm;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The chart, rendered as a release called {@code nats} in the namespace {@code messaging}. */
final class Chart {
    static final Path FOLDER = Path.of("nats").toAbsolutePath();

    private static final Path WITHOUT_CLUSTER = copy(UnaryOperator.identity(), "{}");
    private static final Path WITH_CHECK = copy(Chart::showCheck, "{}");

    private Chart() {}

    /**
     * Renders the chart.
     *
     * @param values texts of values files; later ones win
     * @throws IllegalStateException with Helm's message if the values are wrong
     */
    static Release render(String... values) {
        return render(WITHOUT_CLUSTER, values);
    }

    /** Like {@link #render}, with the objects of the configuration check. Their annotation {@code helm.sh/hook} is called {@code hook}. */
    static Release renderWithCheck(String... values) {
        return render(WITH_CHECK, values);
    }

    /**
     * Like {@link #renderWithCheck}, as an upgrade.
     *
     * @param installed what the look-ups find: a YAML map of objects by {@code Kind/name}
     */
    static Release renderUpgrade(String installed, String... values) {
        String lookup = "{{- get (fromYaml `%s`) (print (index . 2) `/` (index . 3)) | default dict | toJson -}}"
                .formatted(installed);
        return render(copy(text -> showCheck(text).replaceAll("\\$?\\.Release\\.IsUpgrade", "true"), lookup), values);
    }

    /** The library leaves out hooks. */
    private static String showCheck(String template) {
        return template.replace("helm.sh/hook: pre-upgrade", "hook: pre-upgrade");
    }

    /** A copy with a stub for the look-ups: the library would send them to the cluster of whoever runs the tests. */
    private static Path copy(UnaryOperator<String> edit, String lookup) {
        try (Stream<Path> files = Files.walk(FOLDER)) {
            Path copy = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "chart");
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = copy.resolve(FOLDER.relativize(file));
                Files.createDirectories(target.getParent());
                Files.writeString(target, edit.apply(Files.readString(file)));
            }
            Files.writeString(
                    copy.resolve("templates/_lookup.tpl"), "{{- define \"nats.lookup\" -}}" + lookup + "{{- end -}}");
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Renders another folder, with more templates in it. */
    static Release render(Path chart, String... values) {
        TemplateCommand command = new Helm(chart).template().withName("nats").withNamespace("messaging");
        List<Path> files = new ArrayList<>();
        try {
            for (String text : values) {
                Path file = Files.createTempFile("values", ".yaml");
                files.add(file);
                Files.writeString(file, text);
                command.withValuesFile(file);
            }
            try {
                return Release.parse(command.call());
            } finally {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static LintResult lint() {
        return new Helm(FOLDER).lint().strict().call();
    }
}
