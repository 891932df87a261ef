package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.subject.Subjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The runs of a {@link DiskMap} at one checkpoint.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   position u64 | seed u64 | hash of a fixed key u32 | runs n u32
 *   | n × (id u64 | entries u64 | highest u64 | directory offset u64 | directory length u32) | header
 * </pre>
 *
 * @param position the log position of the checkpoint
 * @param runs newest first
 * @param header what the map's owner stores with it
 */
record MapManifest(long position, long seed, List<RunInfo> runs, byte[] header) {

    private static final int FIXED = 24;

    /** Its hash reveals filters that were written with another hash function. */
    private static final byte[] FIXED_KEY = "orders.eu.12345.created".getBytes(StandardCharsets.US_ASCII);

    byte[] encode(long asset) {
        ByteBuffer body = Bytes.wrap(new byte[FIXED + runs.size() * RunInfo.BYTES + header.length]);
        body.putLong(position).putLong(seed).putInt(hashOfFixedKey(seed)).putInt(runs.size());
        runs.forEach(run -> run.put(body));
        return FileFrame.of(FileFrame.MANIFEST, asset, body.put(header).array());
    }

    static MapManifest read(Disk disk, Path path, long asset) throws IOException {
        FileFrame frame = FileFrame.read(disk, path, FileFrame.MANIFEST);
        ByteBuffer body = frame.body();
        long position = body.getLong();
        long seed = body.getLong();
        if (frame.asset() != asset || body.getInt() != hashOfFixedKey(seed)) {
            throw new DamagedFileException(path + " belongs to another stream or version");
        }
        List<RunInfo> runs = new ArrayList<>();
        for (int count = body.getInt(); count > 0; count--) {
            runs.add(RunInfo.take(body));
        }
        return new MapManifest(
                position, seed, runs, Arrays.copyOfRange(frame.bytes(), FileFrame.BODY + body.position(), frame.end()));
    }

    private static int hashOfFixedKey(long seed) {
        return Subjects.hash(FIXED_KEY, 0, FIXED_KEY.length, seed);
    }
}
