package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apiguardian.api.API;

/**
 * The base of a file that wraps another.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public abstract class ForwardingFile implements DiskFile {
    /** Receives the calls. */
    protected final DiskFile file;

    /** Wraps {@code file}. */
    protected ForwardingFile(DiskFile file) {
        this.file = file;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return file.read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        file.write(source, position);
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
        file.truncate(size);
    }

    @Override
    public void force() throws IOException {
        file.force();
    }

    @Override
    public boolean isAt(Path path) {
        return file.isAt(path);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
