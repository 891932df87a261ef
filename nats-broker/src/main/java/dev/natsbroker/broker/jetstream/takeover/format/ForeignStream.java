package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StoreCompression;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.file.format.PayloadCompression;
import dev.natsbroker.broker.json.GoJson;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** A file stream of nats-server whose configuration is readable. All methods block on disk I/O. */
public record ForeignStream(ForeignFolder folder, Instant created, StreamConfig config) {
    /** The larger record and the index entries of this server. */
    private static final int EXTRA_BYTES_PER_MESSAGE = 24;

    private static final int SMALL_FILES_BYTES = 64 << 10;
    private static final int SAMPLED_BLOCKS = 16;
    private static final int SAMPLED_BYTES_PER_BLOCK = 256 << 10;

    /**
     * Reads the configuration.
     *
     * @throws ForeignDamageException if it is damaged
     * @throws TakeoverException if it has another key or a later version
     */
    public static ForeignStream open(ForeignFolder folder) throws IOException {
        ForeignStream stream = folder.readMeta(
                meta -> new ForeignStream(folder, ForeignFolder.timeOf(meta.path("Created")), configOf(meta)));
        if (!stream.config.name().equals(folder.name())) {
            throw new ForeignDamageException(
                    folder.path().resolve(ForeignFolder.META), "belongs to the stream '" + stream.config.name() + "'");
        }
        return stream;
    }

    /** Early versions of nats-server accepted blanks around subjects, and subjects on a mirror. */
    static StreamConfig configOf(JsonNode json) {
        StreamConfig config = StreamConfig.fromJson(GoJson.compact(json));
        List<String> subjects = config.subjects().stream().map(String::trim).toList();
        return config.toBuilder()
                .subjects(config.mirror() == null ? subjects : List.of())
                .metadata(DeadLetterRules.ofOtherServer(config.metadata()))
                .build();
    }

    /** A value that changes when nats-server writes a record to the stream; needs no key. */
    public static String fingerprintOf(ForeignFolder folder) throws IOException {
        List<ForeignBlock> blocks = ForeignBlock.allOf(folder);
        if (blocks.isEmpty()) {
            return "empty";
        }
        ForeignBlock last = blocks.get(blocks.size() - 1);
        return last.number() + ":" + last.size();
    }

    /** The size of the blocks on disk. */
    public long fileBytes() throws IOException {
        long bytes = 0;
        for (ForeignBlock block : ForeignBlock.allOf(folder)) {
            bytes += block.size();
        }
        return bytes;
    }

    /**
     * Estimates the size of the stream in this server's format.
     *
     * @throws TakeoverException if the index has a later version
     */
    public long neededBytes() throws IOException {
        List<ForeignBlock> blocks = ForeignBlock.allOf(folder);
        ForeignIndex index = ForeignMessages.readIndex(folder, blocks, reportedLater -> {});
        long bytes = index.bytes + index.messages * EXTRA_BYTES_PER_MESSAGE;
        for (ForeignBlock block : blocks) {
            bytes += block.number() > index.lastBlock ? block.plainSize() * 5 / 4 : 0;
        }
        double share = config.compression() == StoreCompression.S2 ? compressedShare(blocks) : 1;
        return SMALL_FILES_BYTES + (long) (bytes * share);
    }

    /** The size of the blocks says little: nats-server compresses them as a whole, and this server each payload by itself. */
    private static double compressedShare(List<ForeignBlock> blocks) throws IOException {
        PayloadCompression compression = new PayloadCompression();
        compression.enabled(true);
        long plain = 0;
        long saved = 0;
        for (int i = 0; i < blocks.size(); i += 1 + blocks.size() / SAMPLED_BLOCKS) {
            try {
                ForeignRecords records = blocks.get(i).records();
                for (long end = plain + SAMPLED_BYTES_PER_BLOCK; plain < end && records.next(); ) {
                    if (records.isMessage()) {
                        NewMessage message = records.message();
                        plain += ForeignRecords.LENGTH_MIN
                                + EXTRA_BYTES_PER_MESSAGE
                                + message.subjectLength
                                + message.headersLength
                                + message.payloadLength;
                        saved += message.payloadLength - compression.storedLength(message);
                    }
                }
            } catch (ForeignDamageException reportedLater) {
                // The other blocks are sample enough.
            }
        }
        compression.release();
        return plain == 0 ? 1 : 1 - (double) saved / plain;
    }

    /** Where nats-server stages an atomic batch until all of it is in the stream. */
    public ForeignFolder stagedBatch(String batchId) {
        String name = ShortHash.of(batchId);
        return new ForeignFolder(
                folder.disk(),
                folder.path().resolve("batches").resolve(name),
                folder.account(),
                name,
                folder.secrets());
    }

    /**
     * The positions of the sources that nats-server 2.15 keeps, one line each in the format of a {@code Nats-Stream-Source} header.
     *
     * <pre>
     * sources.db  01 | entries u64 | next sequence u64 | entries × (length | "NAME FILTER DESTINATION" | sequence | length | identity)
     * </pre>
     */
    public String sourcePositions(Consumer<String> damage) throws IOException {
        Path file = folder.path().resolve("sources.db");
        try {
            return folder.disk().exists(file) && !config.sources().isEmpty()
                    ? sourcePositions(new FieldReader(file, folder.readSealed(file)))
                    : "";
        } catch (ForeignDamageException e) {
            damage.accept(e.getMessage() + ": each source continues after its last stored message");
            return "";
        }
    }

    private static String sourcePositions(FieldReader in) throws IOException {
        in.require(in.u8() == 1, "is not a list of sources of version 1");
        long entries = in.fixed(Long.BYTES);
        in.skip(Long.BYTES);
        StringJoiner lines = new StringJoiner("\n");
        for (long i = 0; i < entries; i++) {
            String[] source = in.text(in.count()).split(" ", 2);
            in.require(source.length == 2, "has a source without a filter");
            lines.add((source[0] + ' ' + in.count() + ' ' + source[1] + " > " + in.text(in.count())).strip());
        }
        return lines.toString();
    }
}
