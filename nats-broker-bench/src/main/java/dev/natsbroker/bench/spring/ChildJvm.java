package dev.natsbroker.bench.spring;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** A child JVM like the current one, which runs a class and reports its result as a line on standard output. */
final class ChildJvm {
    private static final String TOLD = "result: ";

    private ChildJvm() {}

    /** Builds the command that runs the class. Insert JVM options after its first element. */
    static ProcessBuilder of(String classPath, Class<?> main, String... args) {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp", classPath, main.getName());
        builder.command().addAll(List.of(args));
        return builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    /** Reads the result that a process reports with {@link #tell}, skipping any log output before it. */
    static String told(Process process) throws IOException {
        BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(TOLD)) {
                return line.substring(TOLD.length());
            }
        }
        throw new IOException("A process has ended without a result; its errors are above");
    }

    /** Reports a result to the parent process. */
    static void tell(Object result) {
        System.out.println(TOLD + result);
    }
}
