package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A file of the process's file system. */
final class SystemDiskFile implements DiskFile {
    /**
     * The JDK copies a heap buffer through native memory of the same size, which the thread then keeps for as long as it lives. Each of the
     * threads that work on files would end up with as much as the largest file. A part of this size is still in the processor's cache when
     * the kernel copies it, which saves more than the further system calls cost.
     */
    private static final int HEAP_BYTES_AT_ONCE = 64 << 10;

    private final Path path;
    private final FileChannel channel;
    private final FileIdentity identity;

    SystemDiskFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
        this.identity = FileIdentity.of(path);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            int read = readPart(target, position + total);
            if (read < 0) {
                break;
            }
            total += read;
        }
        return total;
    }

    private int readPart(ByteBuffer target, long position) throws IOException {
        int limit = target.limit();
        try {
            return channel.read(limitToPart(target), position);
        } finally {
            target.limit(limit);
        }
    }

    private int writePart(ByteBuffer source, long position) throws IOException {
        int limit = source.limit();
        try {
            return channel.write(limitToPart(source), position);
        } finally {
            source.limit(limit);
        }
    }

    private static ByteBuffer limitToPart(ByteBuffer buffer) {
        return buffer.isDirect() || buffer.remaining() <= HEAP_BYTES_AT_ONCE
                ? buffer
                : buffer.limit(buffer.position() + HEAP_BYTES_AT_ONCE);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        long at = position;
        try {
            while (source.hasRemaining()) {
                at += writePart(source, at);
            }
        } catch (IOException e) {
            throw DiskFullCheck.isCauseOf(e, path)
                    ? new DiskFullException("No space to write " + source.remaining() + " bytes to " + path, e)
                    : e;
        }
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    @Override
    public void force() throws IOException {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw LostWritesException.of(path, e, DiskFullCheck.isCauseOfLoss(e, path));
        }
    }

    @Override
    public boolean isAt(Path expected) {
        return identity.isAt(expected);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
