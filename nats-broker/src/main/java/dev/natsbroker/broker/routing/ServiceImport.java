package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.account.ScheduleSubjects;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.FastBatchSubject;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.subject.MappingTable;
import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.trace.Trace;
import dev.natsbroker.broker.trace.TraceHeaders;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An account's import of a service from another account. A request is republished in the exporting account with a reply subject of that
 * account and a header that identifies the requester; {@link ServiceResponses} routes the responses back. Thread-safe.
 */
public final class ServiceImport implements AccountBridge {
    private final Account importer;
    private final Account exporter;
    private final SubjectPairing subjects;
    private final ServiceResponses responses;
    private final ServiceResponses.Terms terms;
    private final RequestInfo info;
    private final @Nullable ServiceLatency latency;
    private final ApiGuard guard;

    /**
     * Creates a service import.
     *
     * @param subjects pairs the request subjects of the importing and the exporting account
     * @param responses the response router of the exporting account
     * @param terms the response type and threshold
     * @param info identifies the requester to the service
     * @param latency tracks the latency of the service; null if tracking is disabled
     * @param guard keeps what the server publishes for a user from the API of the exporting account
     */
    public ServiceImport(
            Account importer,
            Account exporter,
            SubjectPairing subjects,
            ServiceResponses responses,
            ServiceResponses.Terms terms,
            RequestInfo info,
            @Nullable ServiceLatency latency,
            ApiGuard guard) {
        this.importer = importer;
        this.exporter = exporter;
        this.subjects = subjects;
        this.responses = responses;
        this.terms = terms;
        this.info = info;
        this.latency = latency;
        this.guard = guard;
    }

    /** {@inheritDoc} A request is imported by the server that the requester is connected to. */
    @Override
    public boolean isAnnounced() {
        return false;
    }

    @Override
    public boolean isServiceImport() {
        return true;
    }

    @Override
    public int cross(Message request, MessageSource source, Router router, @Nullable Trace trace) {
        AccountHops hops = router.hops();
        if (source.isImportedElsewhere()) {
            return 0;
        }
        if (!hops.mayBegin()) {
            guard.refusedLoop(request);
            return 0;
        }
        if ((request.hasReply() || trace != null) && !hasHeapFor(request)) {
            return 0;
        }
        // Must come first, since publishing reuses the batch's subject buffer. Skips the server's own messages: one
        // metric would trigger the next.
        if (latency != null && !request.hasReply() && source.kind() != ConnectionKind.SYSTEM) {
            latency.reject(request, importer, info.json(request.origin(), null), router);
        }
        byte[] subject = router.batch().subjectSpace(subjects.spaceFor(request.subjectLength()));
        int length = subjects.map(request.subjectBuffer(), request.subjectOffset(), request.subjectLength(), subject);
        // A request enters the account of the service as if a client had published it there.
        MappingTable mappings = exporter.mappings();
        byte[] mapped = mappings == null ? MappingTable.UNCHANGED : mappings.map(subject, 0, length);
        if (mapped == null) {
            return 0;
        }
        if (mapped != MappingTable.UNCHANGED) {
            subject = mapped;
            length = mapped.length;
        }
        if (request.isIndirect() && !guard.admits(subject, 0, length)) {
            return 0;
        }
        Message admitted = request;
        byte[] denied = ScheduleSubjects.notImported(importer, exporter, request, subject, length);
        if (denied != null) {
            admitted = ScheduleSubjects.withoutCancellation(exporter, request, subject, length);
            denied = ScheduleSubjects.notImported(importer, exporter, admitted, subject, length);
        }
        if (denied != null) {
            guard.refusedSchedule(importer.name(), denied);
            return 0;
        }
        Message imported = IndirectPublishing.imported(admitted, importer, exporter);
        return trace == null
                ? send(imported, subject, length, router, null)
                : sendTraced(imported, Arrays.copyOf(subject, length), router, trace);
    }

    private boolean hasHeapFor(Message request) {
        HeapBudget.Share share = responses.shareOf(request);
        if (share.held() == 0 || share.admits(request.replyLength())) {
            return true;
        }
        guard.refusedForHeap(importer.name(), request, share);
        return false;
    }

    private int sendTraced(Message request, byte[] subject, Router router, Trace trace) {
        trace.imported(exporter.name(), request, subject);
        byte[] destination = Objects.requireNonNullElse(TraceHeaders.destination(request), trace.destination());
        if (!terms.allowsTrace() || !TraceHeaders.isUsable(destination)) {
            return trace.isOnly() ? 0 : send(TracedDelivery.disabled(request), subject, subject.length, router, null);
        }
        // Other servers publish trace events in the service's account; the events are routed back like responses.
        HeaderEdit wayBack = HeaderEdit.setting(
                TraceHeaders.DESTINATION, responses.expectReports(request, destination, importer, router));
        Message onward = wayBack.copy(request, new OutboundMessage());
        return send(trace.isOnly() ? onward : TraceHeaders.delivering(onward), subject, subject.length, router, trace);
    }

    private int send(Message request, byte[] subject, int length, Router router, @Nullable Trace trace) {
        AccountHops hops = router.hops();
        AccountHops.@Nullable Crossing before = hops.isUnderWay() ? hops.current() : null;
        boolean isAnswered = request.hasReply() && (trace == null || !trace.isOnly());

        ServiceLatency.@Nullable Measurement measurement = !isAnswered || latency == null
                ? null
                : latency.begin(request, importer, info.json(request.origin(), null), router);
        long expected =
                isAnswered ? responses.expect(request, importer, terms, measurement, router) : OpenRequests.NONE;
        AccountHops.Crossing crossing = hops.begin(exporter.name());
        try {
            // Not the subject that a stored message is delivered under: the importer controls that subject, and
            // JetStream would act on it.
            crossing.message.to(subject, 0, length);
            crossing.firstRequest = before == null || before.firstRequest == null ? request : before.firstRequest;
            String pullReply = ImportedPulls.replyOf(crossing.firstRequest, subject, length);
            write(request, pullReply, before, expected, measurement, crossing, router.batch());
            if (measurement != null) {
                measurement.handedOver();
            }
            int taken = router.publish(
                    crossing.message.view(), router.cacheOf(exporter), MessageSource.SERVICE_IMPORT, trace);
            if (taken == 0 && isAnswered) {
                responses.forget(expected);
                if (measurement != null) {
                    measurement.failed(ServiceLatency.UNAVAILABLE, router);
                }
            }
            return taken;
        } finally {
            hops.end();
        }
    }

    private void write(
            Message request,
            @Nullable String pullReply,
            AccountHops.@Nullable Crossing before,
            long expected,
            ServiceLatency.@Nullable Measurement measurement,
            AccountHops.Crossing crossing,
            DeliveryBatch batch) {
        OutboundMessage message = crossing.message;
        if (measurement != null && terms.isSingle()) {
            byte[] reply =
                    measurement.replyFor(responses.subjectOf(expected, new byte[ServiceResponses.SUBJECT_LENGTH]));
            message.reply(reply, 0, reply.length);
        } else if (expected != OpenRequests.NONE) {
            byte[] reply = responses.subjectOf(expected, batch.subjectSpace(ServiceResponses.SUBJECT_LENGTH));
            message.reply(reply, 0, ServiceResponses.SUBJECT_LENGTH);
        }
        String first = before == null || before.firstAccount == null ? importer.name() : before.firstAccount;
        crossing.firstAccount = first;
        MessageSender origin = request.origin();
        crossing.publisher = before == null ? origin : before.publisher;
        // The service acts for the importing account, so that account is named if the requester belongs to another.
        boolean isPassedOn =
                before != null || (origin != null && !origin.account().equals(importer.name()));
        String service = isPassedOn ? importer.name() : null;
        String batchReply =
                before == null || before.batchReply == null ? FastBatchSubject.of(request) : before.batchReply;
        crossing.batchReply = batchReply;
        String reply = batchReply == null ? pullReply : batchReply;
        HeaderEdit header = reply == null
                ? info.header(origin, first, service, crossing.requesters)
                : info.headerWithReply(origin, first, service, reply);
        header.copyBody(exporter.withoutClaimedSender(request), message);
    }
}
