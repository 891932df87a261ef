package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.store.file.Inventory;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * What the manifest of a group holds besides the folders.
 *
 * @param position up to where the stores have the entries of the log
 * @param fence see {@link Block#FENCE}
 * @param stores what each store consists of, by its number
 */
record GroupNote(long position, long fence, Map<Long, Inventory> stores) {

    static GroupNote of(Manifest manifest) {
        return manifest.note().length == 0
                ? new GroupNote(0, 0, Map.of())
                : Codec.decode(ByteBuffer.wrap(manifest.note()), GroupNote.class);
    }
}
