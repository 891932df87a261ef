package dev.natsbroker.broker.replication;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A range of committed blocks of a replicated log.
 *
 * @param blocks the blocks in order, each backed by an accessible array that must not be changed; may be empty
 * @param end where the range ends and the next one begins
 */
public record CommittedBlocks(List<ByteBuffer> blocks, LogPosition end) {}
