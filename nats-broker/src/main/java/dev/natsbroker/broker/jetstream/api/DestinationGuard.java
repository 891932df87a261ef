package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.auth.CalloutSubjects;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.PermissionsHeader;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.ExternalStream;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.Republish;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.model.SubjectTransformConfig;
import dev.natsbroker.broker.subject.InvalidMappingException;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.SubjectTransform;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link IndirectPublishing} to the subjects in the body of one request. A subject that the stream or consumer has already is not
 * checked again, and an invalid one is left to the rules that reject it. Used on the control lane.
 */
record DestinationGuard(ApiRequest request) {
    private static final String REPUBLISH = "republish destination";
    private static final String DELIVER = "deliver subject";
    private static final String ALL = ">";

    /** Where the mirrors, sources and MQTT sessions of other servers and accounts have their messages delivered. */
    private static final List<String> SERVER_INBOXES = List.of("$JS.M.", "$JS.S.", "$MQTT.sub.");

    /** The same with a deliver prefix below {@code $JS}, which a leaf node may subscribe to but need not publish to. */
    private static final Pattern PREFIXED_INBOX = Pattern.compile("\\$JS\\..+\\.[MS]\\.[^.]+");

    /** @param before null if there is no such stream */
    void admit(StreamConfig stream, @Nullable StreamConfig before) {
        String destination = destinationOf(stream);
        if (destination != null && (before == null || !destination.equals(destinationOf(before)))) {
            requireNoApi(REPUBLISH, destination);
            requirePermission(REPUBLISH, destination);
        }
        requireNoCallouts(stream, before == null ? List.of() : before.subjects());
        List<String> known = before == null ? List.of() : originFilters(before);
        originFilters(stream).stream().filter(filter -> !known.contains(filter)).forEach(this::requireOrigin);
    }

    /** @param before null if there is no such consumer */
    void admit(ConsumerConfig consumer, @Nullable ConsumerConfig before) {
        if (before == null || !before.deliverSubject().equals(consumer.deliverSubject())) {
            admitDeliverSubject(consumer.deliverSubject());
        }
    }

    void admitDeliverSubject(String subject) {
        requireNoApi(DELIVER, subject);
        requirePermission(DELIVER, subject);
    }

    /** Whether the sender is known to be permitted another request of the API, whose work this one would do too. */
    boolean mayRequest(String name) {
        byte[] subject = (ApiRequest.PREFIX + name).getBytes(StandardCharsets.UTF_8);
        return !isOfOtherAccount() && senders().allMatch(sender -> sender.mayPublish(subject, 0, subject.length));
    }

    /** A backup with a subject of an API is restored like a store is opened: nothing is published there. */
    void admitRestored(StreamConfig stream, Collection<ConsumerConfig> consumers) {
        String destination = destinationOf(stream);
        if (destination != null) {
            requirePermission(REPUBLISH, destination);
        }
        requireNoCallouts(stream, List.of());
        originFilters(stream).forEach(this::requireOrigin);
        consumers.forEach(consumer -> requirePermission(DELIVER, consumer.deliverSubject()));
    }

    /** A filter for all subjects that the stream republishes to; null if there are none. */
    private static @Nullable String destinationOf(StreamConfig stream) {
        Republish republish = stream.republish();
        if (republish == null) {
            return null;
        }
        String source = republish.source().isEmpty() ? ALL : republish.source();
        String destination = republish.destination().isEmpty() ? ALL : republish.destination();
        SubjectTransformConfig transform = stream.subjectTransform();
        if (source.equals(ALL)
                && destination.equals(ALL)
                && transform != null
                && stream.subjects().equals(List.of(transform.source()))) {
            source = transform.destination(); // as the stream will have it
            destination = source;
        }
        try {
            return SubjectTransform.parse(source, destination.isEmpty() ? ALL : destination)
                    .destinationFilter();
        } catch (InvalidMappingException rejectedLater) {
            return null;
        }
    }

    /** The subjects of the requests and deliveries of the mirror and the sources that have prefixes. */
    private static List<String> originFilters(StreamConfig stream) {
        return Stream.concat(Stream.ofNullable(stream.mirror()), stream.sources().stream())
                .map(StreamSource::external)
                .filter(Objects::nonNull)
                .flatMap(DestinationGuard::filtersOf)
                .filter(Subjects::isValid)
                .toList();
    }

    private static Stream<String> filtersOf(ExternalStream external) {
        return Stream.of(
                external.apiPrefix() + ".CONSUMER.>",
                external.deliverPrefix() + ".M.*",
                external.deliverPrefix() + ".S.*");
    }

    /** A stream is a subscriber without permissions, so it must not read for a user what the user may not. */
    private void requireNoCallouts(StreamConfig stream, List<String> known) {
        List<Permissions> senders = senders().toList();
        for (String subject : stream.subjects()) {
            if (Subjects.isValid(subject)
                    && senders.stream().anyMatch(sender -> CalloutSubjects.wouldReveal(subject, sender))
                    && !known.contains(subject)) {
                throw rejection(
                        "subject",
                        subject,
                        "would store the logins that the auth callout gets; choose another subject, or connect as one of auth_users");
            }
        }
    }

    private static void requireNoApi(String what, String filter) {
        if (ServerSubjects.isApi(filter)) {
            throw rejection(what, filter, "belongs to the server's API; choose another subject");
        }
    }

    private void requirePermission(String what, String filter) {
        if (!Subjects.isValid(filter)) {
            return;
        }
        byte[] bytes = filter.getBytes(StandardCharsets.UTF_8);
        boolean isServerInbox = what.equals(DELIVER) && isServerInbox(filter, bytes);
        Stream<Permissions> senders = isServerInbox ? permissions(PermissionsHeader.CLIENT) : senders();
        if (!senders.allMatch(sender -> IndirectPublishing.allowsDestination(sender, account(), bytes))) {
            throw rejection(
                    what,
                    filter,
                    IndirectPublishing.isTakenByServer(account(), bytes)
                            ? "needs the permission to publish there, because a stream or a service can receive it"
                            : "needs the permission to publish or to subscribe there");
        }
        // The deliveries to another account may well leave by a service that it exports, or below $JS.
        boolean isTaken = what.equals(DELIVER)
                ? IndirectPublishing.isStored(account(), bytes)
                        || IndirectPublishing.leadsToThirdAccount(account(), bytes, request.requester())
                : IndirectPublishing.isTakenByServer(account(), bytes);
        if (!isServerInbox && isOfOtherAccount() && isTaken) {
            throw rejection(
                    what,
                    filter,
                    "must be set by a user of the stream's account, because a stream or a service can receive it");
        }
    }

    private boolean isServerInbox(String subject, byte[] bytes) {
        return SERVER_INBOXES.stream().anyMatch(subject::startsWith)
                || (PREFIXED_INBOX.matcher(subject).matches()
                        && !account().captured().overlap(bytes));
    }

    private void requireOrigin(String filter) {
        byte[] bytes = filter.getBytes(StandardCharsets.UTF_8);
        Stream<Permissions> senders = isOfOtherAccount() ? Stream.of(Permissions.NONE) : senders();
        if (!senders.allMatch(sender -> IndirectPublishing.allowsOrigin(sender, account(), bytes))) {
            throw rejection(
                    "external prefix in",
                    filter,
                    "needs the permission to publish there in the stream's account, because a stream can receive it");
        }
    }

    /** The permissions of the restricted connections by which the request came. */
    private Stream<Permissions> senders() {
        return Stream.of(PermissionsHeader.values()).flatMap(this::permissions);
    }

    private Stream<Permissions> permissions(PermissionsHeader header) {
        String text = request.header(header.headerName());
        return text == null
                ? Stream.empty()
                : Stream.of(PermissionsHeader.parse(text).in(account().aliases()));
    }

    private boolean isOfOtherAccount() {
        String requester = request.requester();
        return requester != null && !requester.equals(account().name());
    }

    private Account account() {
        return request.account().core();
    }

    private static JetStreamException rejection(String what, String filter, String reason) {
        return new ApiError(
                        400, JetStreamError.BAD_REQUEST.errCode(), what + ' ' + Subjects.quote(filter) + ' ' + reason)
                .toException();
    }
}
