package dev.natsbroker.broker.jetstream.engine.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreEncryptionTest {
    private static final Path ROOT = Path.of("/data/jetstream").toAbsolutePath();
    private static final EncryptionOptions FIRST = new EncryptionOptions("first-secret", null, null);
    private static final EncryptionOptions SECOND = new EncryptionOptions("second-secret", null, null);
    private static final EncryptionOptions ROTATION =
            new EncryptionOptions(SECOND.key(), FIRST.key(), StoreCipher.CHACHA);
    private static final String META = "accounts/a/streams/s/stream.meta";
    private static final List<String> OURS = List.of(
            META,
            "accounts/streams/streams/s/stream.meta",
            "journal/boot",
            "journal/lane-0/checkpoint",
            "journal-kept-1f/lane-0/checkpoint",
            "cluster/identity",
            "cluster/1f/meta/log/synced",
            ".takeover/done",
            ".restore/1/meta.inf");
    private static final List<String> THEIRS = List.of(
            "$G/streams/S/meta.inf",
            "accounts/streams/S/meta.inf",
            "accounts/streams/streams/meta.inf",
            "accounts/streams/streams/msgs/1.blk",
            "accounts/_js_/_meta_/tav.idx",
            "journal/streams/S/meta.inf",
            "cluster/streams/S/meta.inf",
            "cluster/_js_/_meta_/tav.idx");

    private final List<String> log = new ArrayList<>();
    private SimulatedDisk device = new SimulatedDisk(1);

    private StoreEncryption.Opened open(EncryptionOptions options) throws IOException {
        return new StoreEncryption(device, StoreRoot.open(device, ROOT), options, EncryptedDisks.logTo(log)).open();
    }

    private static byte[] contentOf(String name) {
        return ("readable " + name).repeat(20).getBytes(StandardCharsets.UTF_8);
    }

    private static void write(Disk disk, List<String> names) throws IOException {
        for (String name : names) {
            Path path = ROOT.resolve(name);
            Folders.make(disk, Objects.requireNonNull(path.getParent()));
            SmallFiles.replaceDurably(disk, path, ".tmp", ByteBuffer.wrap(contentOf(name)));
        }
    }

    private static void assertContent(Disk disk, List<String> names) throws IOException {
        for (String name : names) {
            assertThat(disk.read(ROOT.resolve(name))).as(name).isEqualTo(contentOf(name));
        }
    }

    private Map<Path, String> stored() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        for (Path path : Folders.files(device, ROOT)) {
            files.put(path, new String(device.read(path), StandardCharsets.ISO_8859_1));
        }
        return files;
    }

    private void assertRefused(EncryptionOptions options, String advice) throws IOException {
        Map<Path, String> before = stored();
        assertThatThrownBy(() -> open(options))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(advice)
                .hasMessageNotContaining("-secret");
        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void shouldOpenAStoreWhoseKeyWasReadWithoutALocale() throws IOException {
        EncryptionOptions garbled = new EncryptionOptions("gr\uFFFD\uFFFDn-secret", null, null);
        EncryptionOptions right = new EncryptionOptions("grün-secret", null, null);
        write(open(garbled).disk(), OURS);

        assertContent(open(right).disk(), OURS);
        assertThat(log).anyMatch(line -> line.contains("prev_key set to the same value"));

        open(new EncryptionOptions(right.key(), right.key(), null));
        assertContent(open(right).disk(), OURS);
        assertRefused(garbled, "does not open it");
        assertRefused(new EncryptionOptions("grön-secret", null, null), "does not open it");
    }

    /** Returns whether the start was interrupted. */
    private boolean interrupt(EncryptionOptions options, int operations, boolean powerCut) throws IOException {
        device.takeImageAfter(operations, powerCut);
        open(options);
        boolean isInterrupted = device.isImageTaken();
        device = device.image(powerCut);
        return isInterrupted;
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    @Tag("full")
    void shouldFinishAConversionThatWasInterruptedAtAnyMoment(boolean rotates, boolean powerCut) throws IOException {
        boolean isInterrupted = true;
        for (int moment = 0; isInterrupted; moment++) {
            device = new SimulatedDisk(moment);
            write(device, THEIRS);
            Folders.make(device, ROOT.resolve("accounts/a/streams")); // a store in use stays beside nats-server's
            write(open(rotates ? FIRST : EncryptionOptions.NONE).disk(), OURS);

            isInterrupted = interrupt(ROTATION, moment, powerCut);
            interrupt(ROTATION, new Random(moment).nextInt(100), true);
            open(ROTATION);
            device = device.crash();

            assertContent(open(SECOND).disk(), OURS);
            assertContent(device, THEIRS);
            assertThat(stored().values())
                    .filteredOn(text -> text.contains("readable"))
                    .hasSameSizeAs(THEIRS);
            assertThat(stored().keySet()).noneMatch(path -> path.endsWith(".encrypting"));
        }
        assertThat(log).noneMatch(line -> line.startsWith("ERROR") || line.contains("-secret"));
    }

    @ParameterizedTest
    @ValueSource(strings = {META, "cluster/identity", ".takeover/done"})
    void shouldRefuseAWrongOrMissingKey(String file) throws IOException {
        write(open(FIRST).disk(), List.of(file));

        assertRefused(SECOND, "set prev_key to it");
        assertRefused(new EncryptionOptions(SECOND.key(), "third-secret", null), "neither");
        assertRefused(EncryptionOptions.NONE, "no key is configured");
        assertRefused(new EncryptionOptions(null, FIRST.key(), null), "no key is configured");
    }

    @Test
    void shouldStayEncryptedWhenItsLastStreamIsDeleted() throws IOException {
        write(open(FIRST).disk(), List.of(META));

        Folders.remove(device, ROOT.resolve("accounts/a/streams/s"));

        assertRefused(EncryptionOptions.NONE, "no key is configured");
    }

    @Test
    void shouldNotBindAnUnusedStoreToItsKey() throws IOException {
        write(device, THEIRS);
        Map<Path, String> before = stored();
        write(open(FIRST).disk(), List.of("$G/nats-broker/journal/boot", "$G/nats-broker/journal/lane-0/checkpoint"));

        assertThat(open(SECOND).cipher()).isEqualTo(StoreCipher.AES);
        assertThat(open(EncryptionOptions.NONE).disk()).isSameAs(device);
        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void shouldLeaveNothingThatTheFormerKeyOpens() throws IOException {
        Disk former = open(FIRST).disk();
        write(former, OURS);

        open(new EncryptionOptions(SECOND.key(), FIRST.key(), null));

        assertThat(former.read(ROOT.resolve(META))).containsOnly(0);
        assertRefused(FIRST, "does not open it");
    }

    @Test
    void shouldChangeTheCipherOnlyWhenOneIsNamed() throws IOException {
        write(open(FIRST).disk(), OURS);

        assertContent(
                open(new EncryptionOptions(FIRST.key(), null, StoreCipher.CHACHA))
                        .disk(),
                OURS);
        assertThat(open(FIRST).cipher()).isEqualTo(StoreCipher.CHACHA);
    }

    @Test
    void shouldRepairEitherKeyFileFromTheOther() throws IOException {
        write(open(FIRST).disk(), OURS);
        Map<Path, String> before = stored();

        device.flipRandomBit(ROOT.resolve(".keys/store.keys"));
        open(FIRST);
        device.delete(ROOT.resolve(".keys/store.keys.copy"));
        open(FIRST);

        assertThat(stored()).isEqualTo(before);
        assertThat(log).filteredOn(line -> line.startsWith("WARN")).hasSize(2);
    }

    @Test
    void shouldNotTakeAStoreWithoutItsKeyFilesForPlain() throws IOException {
        write(open(FIRST).disk(), OURS);
        device.delete(ROOT.resolve(".keys/store.keys"));
        device.delete(ROOT.resolve(".keys/store.keys.copy"));

        assertRefused(EncryptionOptions.NONE, "restore one of them");
        assertRefused(FIRST, "restore one of them");
        Folders.remove(device, ROOT.resolve("journal"));
        assertRefused(FIRST, "restore one of them");
    }

    @Test
    void shouldReadFilesOfFormatVersionOne() throws IOException {
        for (String name : List.of(".keys/store.keys", META)) {
            Path path = ROOT.resolve(name);
            Folders.make(device, Objects.requireNonNull(path.getParent()));
            try (InputStream kept =
                    Objects.requireNonNull(getClass().getResourceAsStream("/encrypted/" + path.getFileName()))) {
                SmallFiles.replace(device, path, ".tmp", ByteBuffer.wrap(kept.readAllBytes()));
            }
        }

        Disk disk = open(new EncryptionOptions("two", null, null)).disk();

        assertThat(disk.read(ROOT.resolve(META)))
                .asString(StandardCharsets.ISO_8859_1)
                .contains("[\"s.*\"]");
    }

    @Test
    void shouldNotBeginAConversionWithoutSpaceForIt() throws IOException {
        write(device, OURS);
        device.capacity(device.usedBytes() + 1024);

        assertRefused(FIRST, "free some space");
    }
}
