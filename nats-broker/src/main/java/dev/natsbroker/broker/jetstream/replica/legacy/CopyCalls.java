package dev.natsbroker.broker.jetstream.replica.legacy;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls with which a replica copies the files of another replica's checkpoint. */
final class CopyCalls {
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
