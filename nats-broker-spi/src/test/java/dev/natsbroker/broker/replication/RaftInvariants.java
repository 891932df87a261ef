package dev.natsbroker.broker.replication;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * What has to hold at every moment in a group, checked with each event of each of its replicas. Thread-safe.
 *
 * <ul>
 *   <li>A term has one leader, which has everything that was confirmed in earlier terms.
 *   <li>All replicas have the same blocks and terms at the same indexes.
 *   <li>A replica's commit index never decreases.
 * </ul>
 */
public final class RaftInvariants {

    private final Map<Long, String> leaders = new ConcurrentHashMap<>();
    private final Map<Long, Long> termsByIndex = new ConcurrentHashMap<>();
    private final Map<Long, Integer> blockCountsByIndex = new ConcurrentHashMap<>(Map.of(LogPosition.START.index(), 0));
    private final Map<Integer, ByteBuffer> blocks = new ConcurrentHashMap<>();
    private final Map<Long, Long> confirmedByTerm = new ConcurrentHashMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    /** A term has one leader, which has all that was confirmed before. */
    void leading(String server, long term, long index) {
        String earlier = leaders.putIfAbsent(term, server);
        require(earlier == null, server + " leads term " + term + ", as " + earlier + " did");
        confirmedByTerm.forEach((before, confirmed) -> require(
                before >= term || confirmed < index,
                server + " begins term " + term + " at " + index + ", but term " + before + " has " + confirmed));
    }

    void confirmed(String server, LogPosition mark) {
        require(server.equals(leaders.get(mark.term())), server + " confirms " + mark + " of another leader");
        confirmedByTerm.merge(mark.term(), mark.index(), Math::max);
        requireSameTerm(server, mark);
    }

    /** All replicas read the same blocks at the same places. */
    void read(String server, LogPosition after, CommittedBlocks piece) {
        requireSameTerm(server, piece.end());
        Integer before = blockCountsByIndex.get(after.index());
        if (before == null) {
            return; // it has begun at a checkpoint where no piece has ended
        }
        int count = before;
        for (ByteBuffer block : piece.blocks()) {
            ByteBuffer known = blocks.computeIfAbsent(count++, number -> block.duplicate());
            require(known.equals(block), server + " has another block " + count + " before " + piece.end());
        }
        Integer known = blockCountsByIndex.putIfAbsent(piece.end().index(), count);
        require(
                known == null || known == count,
                server + " has " + count + " blocks up to " + piece.end() + ", not " + known);
    }

    private void requireSameTerm(String server, LogPosition mark) {
        long term = termsByIndex.computeIfAbsent(mark.index(), index -> mark.term());
        require(term == mark.term(), server + " has " + mark + " committed, another replica term " + term);
    }

    /** How many blocks were compared. */
    public int blockCount() {
        return blocks.size();
    }

    public List<String> violations() {
        return List.copyOf(violations);
    }
}
