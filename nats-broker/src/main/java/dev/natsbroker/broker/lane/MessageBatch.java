package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.FlushGate;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one read of one publishing thread for one lane. Filled by that thread, run and drained by the lane, then possibly reused:
 * ownership moves with the batch.
 */
final class MessageBatch implements Runnable {
    private static final int FIRST_BYTES = 2 << 10;
    private static final int FIRST_MESSAGES = 16;
    /** A batch that has grown beyond this size is not reused. */
    private static final int KEPT_BYTES_MAX = 1 << 20;

    private static final int FIELDS = 6;
    private static final int REJECTED = -1;

    private final LaneIntake intake;
    private final BatchPool batchPool;
    private final Message view = new Message();
    private byte[] bytes = new byte[FIRST_BYTES];
    private int length;
    /** The consecutive messages of one publisher for one receiver. Lists, see CONTRIBUTING.md. */
    private final List<LaneReceiver> runReceivers = new ArrayList<>(FIRST_MESSAGES);

    private final List<@Nullable MessageSender> runOrigins = new ArrayList<>(FIRST_MESSAGES);

    /** Per message: offset, subject, reply, headers (or {@link #REJECTED}) and body length, and the number of its run. */
    private int[] fields = new int[FIRST_MESSAGES * FIELDS];

    private int count;

    /** What it has added to the memory that its {@link IntakeGroup} keeps. */
    private long countedBytes;

    /** Set before the batch enters the lane's mailbox. */
    private @Nullable FlushGate gate;

    private @Nullable Runnable resume;

    MessageBatch(LaneIntake intake, BatchPool batchPool) {
        this.intake = intake;
        this.batchPool = batchPool;
    }

    int bytes() {
        return length;
    }

    int count() {
        return count;
    }

    /** Adds a copy of {@code message}. */
    void add(LaneReceiver receiver, Message message, boolean reject) {
        int subjectLength = message.shownLength();
        int bodyLength = reject ? 0 : message.bodyLength();
        ensure(subjectLength + message.replyLength() + bodyLength);
        int field = count * FIELDS;
        fields[field] = length;
        fields[field + 1] = subjectLength;
        fields[field + 2] = message.replyLength();
        fields[field + 3] = reject ? REJECTED : message.headersLength();
        fields[field + 4] = bodyLength;
        fields[field + 5] = runOf(receiver, message.origin());
        count++;
        copy(message.shownBuffer(), message.shownOffset(), subjectLength);
        copy(message.buffer(), message.replyOffset(), message.replyLength());
        copy(message.buffer(), message.bodyOffset(), bodyLength);
    }

    private int runOf(LaneReceiver receiver, @Nullable MessageSender origin) {
        int last = runReceivers.size() - 1;
        if (last >= 0 && runReceivers.get(last) == receiver && runOrigins.get(last) == origin) {
            return last;
        }
        runReceivers.add(receiver);
        runOrigins.add(origin);
        return last + 1;
    }

    private void copy(byte[] source, int offset, int size) {
        System.arraycopy(source, offset, bytes, length, size);
        length += size;
    }

    private void ensure(int space) {
        if (bytes.length - length < space) {
            int needed = length + space;
            int doubled = needed <= KEPT_BYTES_MAX ? Math.min(bytes.length * 2, KEPT_BYTES_MAX) : bytes.length * 2;
            bytes = Arrays.copyOf(bytes, Math.max(doubled, needed));
        }
        if ((count + 1) * FIELDS > fields.length) {
            fields = Arrays.copyOf(fields, fields.length * 2);
        }
    }

    /** Hands the batch to {@code lane}, as a part of the flush of {@code flushing}. */
    void submit(Lane lane, DeliveryBatch flushing) {
        if (resume == null) {
            resume = () -> lane.resume(this);
        }
        gate = flushing.gate();
        flushing.afterGate(resume, lane.sharesCurrentThread());
        lane.enqueue(this);
    }

    /** Whether the flush that has submitted it is still queuing for other threads. */
    boolean isBehindGate() {
        return gate != null && !gate.isOpen();
    }

    @Override
    public void run() {
        for (int i = 0; i < count; i++) {
            hand(i * FIELDS);
        }
        runReceivers.clear();
        runOrigins.clear();
        view.origin(null); // a pooled batch must not keep a closed connection
        int done = length;
        int messages = count;
        count = 0;
        length = 0;
        intake.emptied(done, messages);
        if (bytes.length <= KEPT_BYTES_MAX && isCounted()) {
            batchPool.giveBack(this);
        } else {
            drop();
        }
    }

    /** Only a batch that has grown writes to the shared counter. */
    private boolean isCounted() {
        long more = bytes.length + (long) fields.length * Integer.BYTES - countedBytes;
        countedBytes += more;
        return more == 0 || intake.group().keep(more);
    }

    /** Called by its last owner if it is not reused. */
    void drop() {
        intake.group().dropped(countedBytes);
    }

    private void hand(int field) {
        int offset = fields[field];
        int subjectLength = fields[field + 1];
        int replyLength = fields[field + 2];
        boolean refused = fields[field + 3] == REJECTED;
        view.point(bytes, offset, subjectLength, offset + subjectLength, replyLength);
        view.body(offset + subjectLength + replyLength, refused ? 0 : fields[field + 3], fields[field + 4]);
        int run = fields[field + 5];
        view.origin(runOrigins.get(run));
        intake.hand(runReceivers.get(run), view, refused);
    }
}
