package dev.natsbroker.broker.jetstream.api.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import dev.natsbroker.broker.s2.S2Encoder;
import dev.natsbroker.broker.s2.S2Frame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The content of a backup in either format. Each read becomes an S2 chunk, and files go to a simulated disk. */
public final class ArchiveTarget implements FuzzTarget {

    private static final Path DIRECTORY = Path.of("/restore").toAbsolutePath();
    private static final String COMPLETE = "complete";

    @Override
    public Stream<byte[]> seeds() {
        return Stream.concat(
                FuzzTarget.texts("NATSARC1\12\2\0\0\2state.json{}\1\377\1\1\14\2SNATS/1.0\r\n\r\nhi\0\0\0\0\0"),
                Stream.of(
                        FuzzTarget.join(
                                tarEntry("meta.inf", '0', "{}"),
                                tarEntry("msgs/1.blk", '0', ""),
                                new byte[TarUnpacker.BLOCK]),
                        FuzzTarget.join(
                                tarEntry("pax", 'x', "20 path=obs/C/o.dat\n"),
                                tarEntry("obs/D/meta.inf", '0', ""),
                                new byte[TarUnpacker.BLOCK])));
    }

    private static byte[] tarEntry(String name, char type, String content) {
        return ByteBuffer.allocate(TarUnpacker.BLOCK * (content.isEmpty() ? 1 : 2))
                .put(name.getBytes(UTF_8))
                .put(124, Integer.toOctalString(content.length()).getBytes(UTF_8))
                .put(156, (byte) type)
                .put(257, "ustar".getBytes(UTF_8))
                .put(TarUnpacker.BLOCK, content.getBytes(UTF_8))
                .array();
    }

    @Override
    public boolean accepts(byte[] input) {
        return Reads.sameInAnySplit(input, ArchiveTarget::restore).contains(COMPLETE);
    }

    private static List<String> restore(List<byte[]> reads) {
        List<String> found = new ArrayList<>();
        SimulatedDisk disk = new SimulatedDisk(1);
        try {
            found.add(unpack(reads, new TarUnpacker(disk, DIRECTORY), found) ? COMPLETE : "incomplete");
        } catch (ArchiveException e) {
            found.add(e.getMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(disk.files(file -> !file.normalize().startsWith(DIRECTORY))).isEmpty();
        assertThat(disk.openFiles()).isZero();
        found.add(disk.usedBytes() + " bytes in " + disk.files(file -> true));
        return found;
    }

    private static boolean unpack(List<byte[]> reads, TarUnpacker tar, List<String> entries) throws IOException {
        ArchiveReader reader = new ArchiveReader();
        reader.add(S2Encoder.identifier(), 0, S2Encoder.identifier().length);
        for (byte[] read : reads) {
            byte[] chunk = chunk(read);
            reader.add(chunk, 0, chunk.length);
            for (ArchiveEntry entry; !reader.isTar() && (entry = reader.next()) != null; ) {
                entries.add(Arrays.deepToString(new Object[] {
                    entry.name(), entry.timeNanos(), entry.sequence(), entry.headers(), entry.payload()
                }));
            }
            if (reader.isTar()) {
                tar.add(reader.nextOfTar());
            }
            if (reader.isComplete() || tar.isComplete()) {
                return true;
            }
        }
        return false;
    }

    private static byte[] chunk(byte[] data) {
        int length = S2Frame.CHECKSUM_LENGTH + data.length;
        return ByteBuffer.allocate(S2Frame.HEADER_LENGTH + length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(S2Frame.AS_IT_IS | length << 8)
                .putInt(S2Frame.checksum(data, 0, data.length))
                .put(data)
                .array();
    }
}
