package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.jetstream.peer.Call;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls with which a replica fetches another replica's checkpoint. Files are copied only from and to servers of version 0.2.0. */
final class CopyCalls {

    /** Requests the manifest of a checkpoint at or after an index. */
    static final Call<Long, Manifest> MANIFEST = new Call<>("manifest", Long.class, Manifest.class);

    /** Requests the manifest and the list of its files. */
    static final Call<Long, Offer> OFFER = new Call<>("copy-offer", Long.class, Offer.class);

    /** Requests a chunk of a file; a short chunk is the last. */
    static final Call<Piece, byte[]> PIECE = new Call<>("copy-piece", Piece.class, byte[].class);

    /** Reports that the copied files were damaged. */
    static final Call<String, Boolean> DAMAGE = new Call<>("copy-damage", String.class, Boolean.class);

    static final int PIECE_BYTES = 1 << 20;

    /**
     * The files of a checkpoint.
     *
     * @param number identifies the offer
     * @param manifest null if that replica is damaged itself
     * @param files their paths below the data directory, with slashes
     */
    record Offer(long number, @Nullable Manifest manifest, List<String> files) {}

    /** @param file an index into the offer's file list */
    record Piece(long offer, int file, long position) {}

    private CopyCalls() {}
}
