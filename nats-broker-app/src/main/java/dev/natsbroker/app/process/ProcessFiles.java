package dev.natsbroker.app.process;

import dev.natsbroker.broker.config.ProcessOptions;
import dev.natsbroker.broker.runtime.WritableFile;
import dev.natsbroker.broker.text.GoFileError;
import java.io.IOException;
import java.nio.file.Path;

/** The files that a server process cannot start without. */
public final class ProcessFiles {
    private ProcessFiles() {}

    /**
     * Checks that the files are writable, without writing them.
     *
     * @throws IOException if not; the message names the file and the reason, and is suitable for an operator
     */
    public static void check(ProcessOptions options) throws IOException {
        Path pidFile = options.pidFile();
        if (pidFile != null) {
            try {
                WritableFile.require(pidFile);
            } catch (IOException e) {
                throw new IOException("Could not write pidfile: " + GoFileError.describe("open", pidFile, e), e);
            }
        }
    }
}
