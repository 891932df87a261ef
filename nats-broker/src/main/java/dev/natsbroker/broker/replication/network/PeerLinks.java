package dev.natsbroker.broker.replication.network;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.link.LinkedSink;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The links that lead to the servers of an address. Owned by the loop that drains the address's outbox. */
final class PeerLinks {
    private final Interest interest;
    private final byte[] filter;
    private final byte[] anySubject;
    private final List<OutboundLink> links = new ArrayList<>();
    private int seenChanges;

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
        return space;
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
        }
        return links;
    }
}
