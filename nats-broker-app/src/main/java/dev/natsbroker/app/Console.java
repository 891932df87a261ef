package dev.natsbroker.app;

import dev.natsbroker.broker.text.UrlSecrets;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;

/** Standard output and standard error of the process, for messages before the log is open. */
record Console(PrintStream out, PrintStream err) {

    static Console ofThisProcess() {
        return new Console(stream(FileDescriptor.out), stream(FileDescriptor.err));
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), true, Charset.defaultCharset());
    }

    /** Prints a line to standard error, prefixed with the program name that scripts expect. */
    void complain(String message) {
        err.println("nats-server: " + UrlSecrets.hide(message));
    }
}
