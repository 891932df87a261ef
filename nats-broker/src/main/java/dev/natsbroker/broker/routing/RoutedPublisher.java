package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.PackWriter;
import dev.natsbroker.broker.message.PausableSender;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Requester;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes to the subscribers of an account through a router. Owned by the router's thread. */
public final class RoutedPublisher implements Publisher {
    private static final byte[] STORED_SUBJECT = "Nats-Subject:".getBytes(StandardCharsets.US_ASCII);

    private final Router router;
    private final MatchCache matchCache;
    private final LongSupplier stallNanos;

    /**
     * Creates a publisher.
     *
     * @param stallNanos supplies the stall time that receivers have requested since the previous call
     */
    public RoutedPublisher(Router router, Account account, LongSupplier stallNanos) {
        this.router = router;
        this.matchCache = router.cacheOf(account);
        this.stallNanos = stallNanos;
    }

    @Override
    public int publish(OutboundMessage message) {
        router.packs().sendOpen();
        Message view = message.view();
        boolean losesSender = matchCache.account().verifiesSenderOf(view) && isUnderOtherSubject(view);
        return router.publish(losesSender ? SenderHeader.removeFrom(view) : view, matchCache, MessageSource.SYSTEM);
    }

    @Override
    public @Nullable PackWriter openPack(byte[] subject, byte[] ackPrefix, long bytesMax) {
        return router.packs().open(subject, ackPrefix, bytesMax, matchCache);
    }

    /** Republishing and Direct Get show a stored message under a subject that its sender has not chosen. */
    private static boolean isUnderOtherSubject(Message message) {
        int start = message.bodyOffset();
        return !message.isShownAsAnother()
                && HeaderLines.find(message.buffer(), start, start + message.headersLength(), STORED_SUBJECT) >= 0;
    }

    @Override
    public void showToClients(byte[] subject, Supplier<OutboundMessage> message) {
        Matches<Subscription> matches =
                matchCache.find(subject, 0, subject.length).matches();
        OutboundMessage made = null;
        for (int i = 0; i < matches.plainCount(); i++) {
            MessageSink sink = matches.plain(i).sink();
            if (sink.isReceiver() && !sink.isInternal() && !Receivers.isOfImporter(sink)) {
                made = made == null ? message.get() : made;
                sink.deliver(made.view(), matches.plain(i), router.batch());
            }
        }
    }

    @Override
    public boolean hasInterest(byte[] subject, int offset, int length) {
        return Router.hasInterest(subject, offset, length, matchCache);
    }

    @Override
    public boolean hasInterestBesidePartitions(byte[] subject, int offset, int length) {
        return Router.hasInterestBesidePartitions(subject, offset, length, matchCache);
    }

    @Override
    public boolean hasInterest(byte[] subject, byte[] queue) {
        return Router.hasInterest(subject, queue, matchCache);
    }

    @Override
    public boolean hasLiteralInterest(byte[] subject, byte @Nullable [] queue) {
        return LiteralInterest.exists(
                matchCache.find(subject, 0, subject.length).matches(), subject, queue);
    }

    @Override
    public @Nullable Requester requesterOf(Message request) {
        return RequesterInterest.behind(request, matchCache, router);
    }

    @Override
    public long room(byte[] subject, Runnable onRoom) {
        return ClientRoom.on(subject, matchCache, router, onRoom);
    }

    @Override
    public long denials() {
        return router.batch().denials();
    }

    @Override
    public @Nullable String sizeDenial() {
        return router.batch().sizeDenial();
    }

    @Override
    public long takeStallNanos() {
        return stallNanos.getAsLong();
    }

    @Override
    public @Nullable PausableSender sendFor(@Nullable PausableSender sender) {
        return router.batch().sendFor(sender);
    }
}
