package dev.natsbroker.broker.replication.network;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.link.LinkedSink;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The links that lead to the servers of an address. Owned by the loop that drains the address's outbox. */
final class PeerLinks {
    /** What may be added to a link without space, each time the link has sent the backlog that it had. */
    private static final long CREDIT_BYTES = 1 << 20;

    private final Interest interest;
    private final byte[] filter;
    private final byte[] anySubject;
    private final List<OutboundLink> links = new ArrayList<>();
    private int seenChanges;
    private long credit;
    private @Nullable OutboundLink creditor;
    /** The creditor's written bytes at which the credit is renewed. */
    private long renewalBytes;

    PeerLinks(Interest interest, String address) {
        this.interest = interest;
        this.filter = filterOf(address);
        this.anySubject = (address + "any").getBytes(US_ASCII);
        this.seenChanges = interest.changes() - 1;
    }

    /** The subject filter that the servers of an address subscribe to. */
    static byte[] filterOf(String address) {
        return (address + "*").getBytes(US_ASCII);
    }

    /** The event loop of the only link: there a message needs no thread handoff, and the free space is known exactly. */
    LoopContext loopOr(LoopContext other) {
        return links().size() == 1 ? links.get(0).loop() : other;
    }

    /** The free space on the best link, so that one hung server does not block a broadcast. Without a link, everything may be dropped immediately. */
    long spaceBytes() {
        long space = links().isEmpty() ? Long.MAX_VALUE : 0;
        for (OutboundLink link : links) {
            space = Math.max(space, link.spaceBytes());
        }
        if (space > 0) {
            creditor = null;
        }
        return space > 0 ? space : credit();
    }

    /** Counts bytes that were sent within {@link #spaceBytes}. */
    void sent(long bytes) {
        credit = Math.max(0, credit - bytes);
    }

    /** Clients can keep a link without space for a long time, and heartbeats must still pass. */
    private long credit() {
        if (creditor == null || !creditor.isBlocked() || creditor.writtenBytes() >= renewalBytes) {
            creditor = Collections.min(links, Comparator.comparingLong(OutboundLink::pendingBytes));
            renewalBytes = creditor.writtenBytes() + Math.max(1, creditor.pendingBytes());
            credit = CREDIT_BYTES;
        }
        return credit;
    }

    /** Whether any server subscribes to the address. Any thread. */
    boolean areAny() {
        var matches = interest.match(anySubject, 0, anySubject.length);
        for (int i = 0; i < matches.plainCount(); i++) {
            if (Arrays.equals(matches.plain(i).subject(), filter)) {
                return true;
            }
        }
        return false;
    }

    private List<OutboundLink> links() {
        if (seenChanges != interest.changes()) {
            seenChanges = interest.changes();
            links.clear();
            var matches = interest.match(anySubject, 0, anySubject.length);
            for (int i = 0; i < matches.plainCount(); i++) {
                Subscription match = matches.plain(i);
                if (match.sink() instanceof LinkedSink sink && Arrays.equals(match.subject(), filter)) {
                    links.add(sink.link());
                }
            }
            creditor = links.contains(creditor) ? creditor : null;
        }
        return links;
    }
}
