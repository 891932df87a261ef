package dev.natsbroker.broker.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Requester;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.ServerSubjects;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a client that sent a request to another account's service is still subscribed to the responses. Owned by the thread of the
 * match cache.
 */
final class RequesterInterest implements Requester {
    private static final byte[] REQUEST_INFO = (SenderHeader.NAME + ':').getBytes(UTF_8);

    private record Named(String acc, String reply) {}

    final byte[] inbox;
    final MatchCache matchCache;
    private boolean isSeen;

    /** @param matchCache the cache of the requester's account */
    RequesterInterest(byte[] inbox, MatchCache matchCache) {
        this.inbox = inbox;
        this.matchCache = matchCache;
    }

    /** The requester that receives the responses to {@code request}; null if it has crossed no import, or the requester is unknown. */
    static @Nullable RequesterInterest behind(Message request, MatchCache matchCache, Router router) {
        int offset = request.replyOffset();
        if (!ServerSubjects.isServiceReply(request.buffer(), offset, request.replyLength())) {
            return null;
        }
        RequesterInterest local = importedHere(
                Arrays.copyOfRange(request.buffer(), offset, offset + request.replyLength()), matchCache, router);
        if (local == null || ServerSubjects.isServiceReply(local.inbox, 0, local.inbox.length)) {
            RequesterInterest named = namedBy(request, matchCache.account(), router);
            if (named != null) {
                return named;
            }
        }
        if (local != null) {
            local.isSeen = true; // this server knows the subscriptions of its clients before their requests
        }
        return local;
    }

    private static @Nullable RequesterInterest importedHere(byte[] reply, MatchCache matchCache, Router router) {
        Matches<Subscription> matches = matchCache.find(reply, 0, reply.length).matches();
        for (int i = 0; i < matches.plainCount(); i++) {
            if (matches.plain(i).sink() instanceof ServiceResponses responses) {
                return responses.requesterOf(reply, router);
            }
        }
        return null;
    }

    private static @Nullable RequesterInterest namedBy(Message request, Account exporter, Router router) {
        String info = HeaderLines.value(request, REQUEST_INFO);
        if (info == null) {
            return null;
        }
        Named named = GoJson.pick(info, Named.class);
        Account account = named.reply.isEmpty() ? null : exporter.sibling(named.acc);
        if (account == null) {
            return null;
        }
        RequesterInterest requester = new RequesterInterest(named.reply.getBytes(UTF_8), router.cacheOf(account));
        requester.isSeen = requester.hasInterest();
        return requester;
    }

    private boolean hasInterest() {
        return Router.hasInterest(inbox, 0, inbox.length, matchCache);
    }

    @Override
    public boolean hasLeft() {
        boolean hasInterest = hasInterest();
        isSeen |= hasInterest;
        return isSeen && !hasInterest;
    }

    @Override
    public boolean isSeen() {
        return isSeen;
    }

    @Override
    public byte[] headers() {
        String info = GoJson.compactText(new Named(matchCache.account().name(), new String(inbox, UTF_8)));
        return ("NATS/1.0\r\n" + HeaderLines.line(SenderHeader.NAME, info) + "\r\n").getBytes(UTF_8);
    }
}
