package dev.natsbroker.starter.docs;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles blocks of Java. They may be types, members or statements, bring their own imports, and may use the types and variables of
 * {@link Given}; {@code ...} stands for code that is left out.
 */
final class JavaSnippets {
    private static final Pattern LEFT_OUT = Pattern.compile("\\{ \\.\\.\\. }");
    private static final Pattern LEFT_OUT_LINE = Pattern.compile("(?m)^(\\s*)\\.\\.\\.$");
    private static final Pattern IMPORTS = Pattern.compile("\\A(?:import [^;]+;\\s*)*");

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    /** One for all: it takes its time to look through the class path. */
    private final JavaFileManager files = compiler.getStandardFileManager(null, null, null);

    private final Path classes;

    JavaSnippets(Path classes) {
        this.classes = classes;
    }

    /** What the compiler says against them, with page and line. */
    List<String> problems(List<Snippet> snippets) {
        List<Source> sources = new ArrayList<>();
        for (Snippet snippet : snippets) {
            sources.add(parsed(snippet, "docs" + sources.size()));
        }
        DiagnosticCollector<JavaFileObject> said = new DiagnosticCollector<>();
        task(said, sources).call();
        return errors(said);
    }

    private JavacTask task(DiagnosticCollector<JavaFileObject> said, List<Source> sources) {
        List<String> options = List.of("--release", "25", "-proc:none", "-d", classes.toString());
        return (JavacTask) compiler.getTask(null, files, said, options, null, sources);
    }

    private static List<String> errors(DiagnosticCollector<JavaFileObject> said) {
        return said.getDiagnostics().stream()
                .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                .map(each ->
                        (each.getSource() instanceof Source source ? source.snippet.place(each.getLineNumber()) : "?")
                                + ": "
                                + each.getMessage(null))
                .toList();
    }

    /** As types if the grammar lets it, or else as members, or else as statements. */
    private Source parsed(Snippet snippet, String packageName) {
        String text = LEFT_OUT_LINE
                .matcher(LEFT_OUT.matcher(snippet.text()).replaceAll("{ throw new AssertionError(); }"))
                .replaceAll("$1throw new AssertionError();");
        var imports = IMPORTS.matcher(text);
        int body = imports.find() ? imports.end() : 0;
        String head = "package " + packageName + "; import static " + Given.class.getName() + ".*; "
                + text.substring(0, body);
        String rest = text.substring(body);
        Source types = new Source(snippet, packageName, head + rest);
        Source members = new Source(snippet, packageName, head + "class Snippet { " + rest + "}");
        return isWellFormed(types)
                ? types
                : isWellFormed(members)
                        ? members
                        : new Source(
                                snippet,
                                packageName,
                                head + "class Snippet { void run() throws Throwable { " + rest + "}}");
    }

    private boolean isWellFormed(Source source) {
        DiagnosticCollector<JavaFileObject> said = new DiagnosticCollector<>();
        try {
            task(said, List.of(source)).parse();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return errors(said).isEmpty();
    }

    private static final class Source extends SimpleJavaFileObject {
        private final Snippet snippet;
        private final String text;

        Source(Snippet snippet, String packageName, String text) {
            super(URI.create("string:///" + packageName + "/Snippet.java"), Kind.SOURCE);
            this.snippet = snippet;
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
