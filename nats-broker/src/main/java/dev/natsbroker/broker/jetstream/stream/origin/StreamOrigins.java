package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The origins of a stream: the stream that it mirrors, or its sources. Owned by the lane. */
public final class StreamOrigins {
    private final StreamContext context;
    private final Intake ingest;
    private final StreamCommit commit;
    private final UsageReport usage;
    private final Consumer<Boolean> onMirrorCaughtUp;
    private final Map<String, SourceLink> sources = new LinkedHashMap<>();
    private final List<SourceScan> scans = new ArrayList<>();
    private final SourcePositions places;
    private final SourceStarts starts;
    private @Nullable MirrorLink mirror;

    /** Creates the origins of a stream; {@code onMirrorCaughtUp} is told whether a mirror is close enough to its origin to serve its direct gets. */
    public StreamOrigins(
            StreamContext context,
            Intake ingest,
            StreamCommit commit,
            UsageReport usage,
            Consumer<Boolean> onMirrorCaughtUp) {
        this.context = context;
        this.ingest = ingest;
        this.commit = commit;
        this.usage = usage;
        this.onMirrorCaughtUp = onMirrorCaughtUp;
        this.places = new SourcePositions(context, sources.values());
        this.starts = new SourceStarts(context.services().lane().timers());
    }

    /** Called at the start of the stream, before it removes any message. */
    public void recover() {
        places.recover();
    }

    /** What a backup needs beside the messages, for the restored stream to go on where this one is; empty without origins. */
    public String positions() {
        return sources.isEmpty() ? StreamNote.of(context.store()).sources() : String.join("\n", places.lines());
    }

    /** Takes the {@link #positions} of a backup, which a client has sent. Called after its messages, and before the start. */
    public void restore(String positions) {
        if (context.config().mirror() == null) {
            places.takeFromBackup(positions);
        } else {
            new MirroredOrigin(context.store(), positions).save();
        }
    }

    /** Called when messages up to {@code sequence} were removed. */
    public void removed(long sequence) {
        places.removed(sequence);
    }

    /** Connects to the origins of the configuration. */
    public void start() {
        StreamSource origin = context.config().mirror();
        if (origin != null) {
            startMirror(origin);
        }
        addSources(context.config().sources());
    }

    private void startMirror(StreamSource origin) {
        MirrorLink link = new MirrorLink(context, ingest, commit, usage, origin, onMirrorCaughtUp);
        mirror = link;
        link.connectSoon();
    }

    private void addSources(List<StreamSource> configured) {
        List<SourceLink> added = new ArrayList<>();
        Set<String> names = new HashSet<>();
        Set<String> namedTwice = new HashSet<>();
        for (StreamSource source : configured) {
            if (!names.add(source.name())) {
                namedTwice.add(source.name());
            }
        }
        for (StreamSource source : configured) {
            String index = SourceHeader.indexOf(source);
            if (!sources.containsKey(index)) {
                SourceLink link =
                        new SourceLink(context, ingest, commit, source, namedTwice.contains(source.name()), places);
                sources.put(index, link);
                added.add(link);
            }
        }
        if (!added.isEmpty()) {
            places.restore(added);
            places.changed();
            List<SourceLink> unsure =
                    added.stream().filter(link -> !link.hasTimestamp()).toList();
            SourceScan scan = new SourceScan(context, unsure, () -> {
                places.changed();
                added.forEach(link -> starts.add(link::connectSoon));
            });
            scans.add(scan);
            scan.start();
        }
    }

    /** Applies a changed configuration: connects to new origins, and disconnects from removed ones. */
    public void updated(StreamConfig before) {
        StreamConfig config = context.config();
        MirrorLink link = mirror;
        if (link != null && !Objects.equals(before.mirror(), config.mirror())) {
            link.stop(true);
            mirror = null;
        }
        StreamSource origin = config.mirror();
        if (origin != null && mirror == null) {
            startMirror(origin);
        }
        if (!before.sources().equals(config.sources())) {
            updateSources(config.sources());
        }
        if (origin == null) { // a mirror has its origin's identity in their place
            places.save();
        }
    }

    private void updateSources(List<StreamSource> configured) {
        if (!sources.isEmpty()) {
            places.save(); // a link that is replaced goes on from there
        }
        Set<String> kept = new HashSet<>();
        for (StreamSource source : configured) {
            SourceLink link = sources.get(SourceHeader.indexOf(source));
            // A changed start position no longer matters; a changed path to the origin does.
            if (link != null
                    && Objects.equals(link.source.external(), source.external())
                    && Objects.equals(link.source.consumer(), source.consumer())) {
                kept.add(link.index());
            }
        }
        sources.values().removeIf(link -> {
            boolean gone = !kept.contains(link.index());
            if (gone) {
                link.stop(true);
            }
            return gone;
        });
        addSources(configured);
    }

    /** Disconnects from all origins; if the stream is {@code deleted}, also deletes its consumers there. */
    public void stop(boolean deleted) {
        places.saveIfDue();
        scans.forEach(SourceScan::cancel);
        scans.clear();
        starts.cancel();
        MirrorLink link = mirror;
        if (link != null) {
            link.stop(deleted);
            mirror = null;
        }
        sources.values().forEach(source -> source.stop(deleted));
        sources.clear();
    }

    /** The progress of the mirror, or null if the stream is not a mirror. */
    @Nullable
    public StreamSourceInfo mirrorInfo() {
        MirrorLink link = mirror;
        return link == null ? null : link.info(0);
    }

    /** The progress of the sources. */
    public List<StreamSourceInfo> sourceInfos() {
        return sources.values().stream()
                .map(link -> link.info(link.originSequence))
                .toList();
    }
}
