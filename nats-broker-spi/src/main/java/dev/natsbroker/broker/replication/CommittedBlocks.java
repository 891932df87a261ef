package dev.natsbroker.broker.replication;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A piece of a replicated log.
 *
 * @param blocks the blocks in their order, each backed by an accessible array that nobody changes; there may be none
 * @param end where the piece ends and the next one begins
 */
public record CommittedBlocks(List<ByteBuffer> blocks, LogPosition end) {}
