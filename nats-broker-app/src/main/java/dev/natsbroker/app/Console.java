package dev.natsbroker.app;

import dev.natsbroker.broker.text.UrlSecrets;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Standard output and standard error of the process, for messages before the log is open. */
record Console(PrintStream out, PrintStream err) {

    static Console ofThisProcess() {
        return new Console(stream(FileDescriptor.out), stream(FileDescriptor.err));
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        Charset charset = Charset.defaultCharset(); // ASCII with -Dfile.encoding=COMPAT and no locale
        return new PrintStream(
                new FileOutputStream(descriptor),
                true,
                charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset);
    }

    /** Prints a line to standard error, prefixed with the program name that scripts expect. */
    void complain(String message) {
        err.println("nats-server: " + UrlSecrets.hide(message));
    }
}
