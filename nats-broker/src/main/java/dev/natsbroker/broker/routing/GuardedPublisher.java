package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.PackWriter;
import dev.natsbroker.broker.message.PausableSender;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Requester;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes to subjects that users have named: those of an API have no receivers. Owned by the thread of {@code next}. */
public record GuardedPublisher(Publisher next, ApiGuard guard) implements Publisher {

    @Override
    public int publish(OutboundMessage message) {
        Message view = message.view();
        if (!guard.admits(view.subjectBuffer(), view.subjectOffset(), view.subjectLength())) {
            return 0;
        }
        view.indirect(true);
        return next.publish(message);
    }

    @Override
    public @Nullable PackWriter openPack(byte[] subject, byte[] ackPrefix, long bytesMax) {
        return guard.admits(subject, 0, subject.length) ? next.openPack(subject, ackPrefix, bytesMax) : null;
    }

    @Override
    public boolean hasLiteralInterest(byte[] subject, byte @Nullable [] queue) {
        return guard.admits(subject, 0, subject.length) && next.hasLiteralInterest(subject, queue);
    }

    @Override
    public void showToClients(byte[] subject, Supplier<OutboundMessage> message) {
        next.showToClients(subject, message);
    }

    @Override
    public boolean hasInterest(byte[] subject, int offset, int length) {
        return next.hasInterest(subject, offset, length);
    }

    @Override
    public boolean hasInterestBesidePartitions(byte[] subject, int offset, int length) {
        return next.hasInterestBesidePartitions(subject, offset, length);
    }

    @Override
    public boolean hasInterest(byte[] subject, byte[] queue) {
        return next.hasInterest(subject, queue);
    }

    @Override
    public @Nullable Requester requesterOf(Message request) {
        return next.requesterOf(request);
    }

    @Override
    public long room(byte[] subject, Runnable onRoom) {
        return next.room(subject, onRoom);
    }

    @Override
    public long denials() {
        return next.denials();
    }

    @Override
    public @Nullable String sizeDenial() {
        return next.sizeDenial();
    }

    @Override
    public long takeStallNanos() {
        return next.takeStallNanos();
    }

    @Override
    public @Nullable PausableSender sendFor(@Nullable PausableSender sender) {
        return next.sendFor(sender);
    }
}
