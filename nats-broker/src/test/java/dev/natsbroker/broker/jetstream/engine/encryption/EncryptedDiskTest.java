package dev.natsbroker.broker.jetstream.engine.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class EncryptedDiskTest {
    private static final Path FILE = Path.of("/file").toAbsolutePath();

    private final List<String> log = new CopyOnWriteArrayList<>();
    private SimulatedDisk device = new SimulatedDisk(1);
    private StoreCipher cipher = StoreCipher.AES;

    /** As after a restart. */
    private Disk disk() {
        return EncryptedDisks.over(device, cipher, log);
    }

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static void write(Disk disk, byte[] bytes, long position) throws IOException {
        try (DiskFile file = disk.open(FILE)) {
            file.write(ByteBuffer.wrap(bytes), position);
        }
    }

    private static int nearABorder(Random random) {
        return Math.max(
                0, 480 * random.nextInt(6) + (random.nextBoolean() ? random.nextInt(-1, 2) : random.nextInt(480)));
    }

    @Sweep(20)
    void shouldBehaveLikeAPlainFileAndUseNoNonceTwice(long seed) throws IOException {
        Random random = new Random(seed);
        Disk model = new SimulatedDisk(seed);
        Map<ByteBuffer, ByteBuffer> sectorsByNonce = new HashMap<>();
        for (StoreCipher each : StoreCipher.values()) {
            cipher = each;
            for (int life = 0; life < 10; life++) {
                try (DiskFile file = disk().open(FILE);
                        DiskFile plain = model.open(FILE)) {
                    for (int step = 0; step < 20; step++) {
                        changeBoth(file, plain, random);
                        assertSameContent(file, plain, random);
                        assertUniqueNonces(sectorsByNonce);
                    }
                }
            }
            model.delete(FILE);
            device.delete(FILE);
        }
        assertThat(log).isEmpty();
    }

    private static void changeBoth(DiskFile file, DiskFile plain, Random random) throws IOException {
        int position = nearABorder(random);
        if (random.nextInt(3) == 0) {
            file.truncate(position);
            plain.truncate(position);
        } else {
            byte[] bytes = random.nextInt(4) == 0 ? new byte[nearABorder(random)] : bytes(random, nearABorder(random));
            file.write(ByteBuffer.wrap(bytes), position);
            plain.write(ByteBuffer.wrap(bytes), position);
        }
    }

    private static void assertSameContent(DiskFile file, DiskFile plain, Random random) throws IOException {
        int position = nearABorder(random);
        ByteBuffer found = ByteBuffer.allocate(nearABorder(random));
        ByteBuffer expected = ByteBuffer.allocate(found.capacity());
        assertThat(file.size()).isEqualTo(plain.size());
        assertThat(file.read(found, position)).isEqualTo(plain.read(expected, position));
        assertThat(found.flip()).isEqualTo(expected.flip());
    }

    private void assertUniqueNonces(Map<ByteBuffer, ByteBuffer> sectorsByNonce) throws IOException {
        ByteBuffer stored = ByteBuffer.wrap(device.read(FILE));
        for (int at = 0; at < stored.limit(); at += 512) {
            ByteBuffer sector = stored.slice(at, 512);
            assertThat(sectorsByNonce.computeIfAbsent(sector.slice(0, 12), nonce -> sector))
                    .isEqualTo(sector);
        }
    }

    @Test
    void shouldDrawANewSaltBeforeTheCounterWraps() {
        DataKey key = DataKey.generate(cipher);

        List<DataKey.Nonces> reserved = List.of(key.reserve(3 << 29), key.reserve(3 << 29));

        assertThat(reserved)
                .allMatch(nonces -> nonces.end() <= 1L << 31)
                .extracting(DataKey.Nonces::salt)
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldWriteAndReadMoreThanItsBuffersHold() throws IOException {
        byte[] bytes = bytes(new Random(1), 1_500_000);

        write(disk(), bytes, 7);

        assertThat(ByteBuffer.wrap(disk().read(FILE)).position(7)).isEqualTo(ByteBuffer.wrap(bytes));
    }

    @Sweep(20)
    void shouldKeepSyncedBytesOfASectorThatIsRewrittenAtALossOfPower(long seed) throws IOException {
        device = new SimulatedDisk(seed);
        Random random = new Random(seed);
        byte[] content = bytes(random, 40_000);
        int synced = 0;
        for (int life = 0; life < 50; life++) {
            try (DiskFile file = disk().open(FILE)) {
                device.syncDirectory(FILE.getRoot());
                int length = 1 + random.nextInt(700);
                file.write(ByteBuffer.wrap(content, synced, length), synced);
                file.force();
                synced += length;
                file.write(ByteBuffer.wrap(bytes(random, random.nextInt(2000))), synced);
                file.truncate(synced + random.nextLong(3000));
            }
            device = device.crash();

            assertThat(Arrays.copyOf(disk().read(FILE), synced)).isEqualTo(Arrays.copyOf(content, synced));
        }
        assertThat(log).isEmpty();
    }

    @Test
    void shouldCorrectAnyFlippedBitAndReportItOnce() throws IOException {
        byte[] bytes = bytes(new Random(1), 100);
        Disk disk = disk();
        write(disk, bytes, 0);

        for (int bit = 0; bit < 8 * 512; bit++) {
            device.flipBit(FILE, bit / 8, bit % 8);
            assertThat(disk.read(FILE)).isEqualTo(bytes);
            device.flipBit(FILE, bit / 8, bit % 8);
        }

        assertThat(log).singleElement().asString().startsWith("WARN").contains("one flipped bit");
    }

    @ParameterizedTest
    @CsvSource({"AES, true", "AES, false", "CHACHA, true", "CHACHA, false"})
    void shouldLoseOnlyASectorThatIsMisplacedOrAlteredWithItsChecksum(StoreCipher used, boolean isMisplaced)
            throws IOException {
        cipher = used;
        byte[] bytes = bytes(new Random(1), 1200);
        write(disk(), bytes, 0);
        byte[] sector = new byte[512];
        ByteBuffer.wrap(device.read(FILE)).get(isMisplaced ? 0 : 512, sector);
        sector[100] ^= (byte) (isMisplaced ? 0 : 1);
        ByteBuffer.wrap(sector).putInt(508, SmallFiles.checksum(ByteBuffer.wrap(sector, 0, 508)));

        write(device, sector, 512);

        Arrays.fill(bytes, 480, 960, (byte) 0);
        assertThat(disk().read(FILE)).isEqualTo(bytes);
        assertThat(log).singleElement().asString().startsWith("ERROR").contains("offset 512 of " + FILE);
    }

    @Test
    void shouldKeepTheWritesOfTwoHandlesToOneSector(@TempDir Path folder) {
        Disk disk = EncryptedDisks.over(Disk.system(), cipher, log);
        Path path = folder.resolve("file");

        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> count(disk, path, 0));
        count(disk, path, Integer.BYTES);
        other.join();

        assertThat(log).isEmpty();
    }

    private static void count(Disk disk, Path path, int position) {
        ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
        try (DiskFile file = disk.open(path)) {
            for (int i = 0; i < 2000; i++) {
                file.write(number.clear().putInt(0, i), position);
                file.read(number.clear(), position);
                assertThat(number.getInt(0)).isEqualTo(i);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
