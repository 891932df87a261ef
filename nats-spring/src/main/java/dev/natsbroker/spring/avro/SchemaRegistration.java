package dev.natsbroker.spring.avro;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.config.ListenerOperation;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.ReceiverCheck;
import dev.natsbroker.spring.support.converter.SchemaRegistry;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.Assert;

/**
 * Registers the classes that an application is known to send when it starts, checks those that it receives, and then keeps its schemas in the
 * bucket. A refused schema fails the start. If the bucket does not answer, the start goes on, as it does for declared streams; that is safe,
 * because the converter writes no record before its schema is registered, and an unchecked receiver gives up no version that it cannot read.
 */
public final class SchemaRegistration implements SmartLifecycle, ReceiverCheck {
    private static final Logger log = LoggerFactory.getLogger(SchemaRegistration.class);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final BucketSchemaRegistry registry;
    private final PayloadConverters converters;
    private final List<Class<?>> listed;
    private final Supplier<List<ListenerOperation>> listeners;
    private final Duration wait;

    /** The checks and registrations that the bucket has not answered at the start, until they succeed. */
    private final Queue<Runnable> postponed = new ConcurrentLinkedQueue<>();

    private final Map<Runnable, String> refusals = new ConcurrentHashMap<>();

    private volatile @Nullable Future<?> background;

    /**
     * Creates a stopped instance.
     *
     * @param listed classes that are sent, besides the results of {@code listeners}
     * @param wait how long the start waits for the bucket
     */
    public SchemaRegistration(
            BucketSchemaRegistry registry,
            PayloadConverters converters,
            List<Class<?>> listed,
            Supplier<List<ListenerOperation>> listeners,
            Duration wait) {
        Assert.state(
                !SchemaRegistry.isBypassedBy(converters),
                "The application's PayloadConverters have an AvroConverter that would not use the schema bucket; declare that converter as a bean");
        this.registry = registry;
        this.converters = converters;
        this.listed = List.copyOf(listed);
        this.listeners = listeners;
        this.wait = wait;
        listed.forEach(type -> Assert.isTrue(
                isSentAsAvro(type),
                () -> "nats.avro.classes has " + type.getName()
                        + ", which is no generated Avro record, or is sent in another format"));
    }

    private boolean isSentAsAvro(Class<?> type) {
        return SpecificRecord.class.isAssignableFrom(type)
                && !Modifier.isAbstract(type.getModifiers())
                && String.valueOf(converters.contentTypeOf(type)).contains("avro");
    }

    @Override
    public void start() {
        Set<Class<?>> sent = new LinkedHashSet<>(listed);
        Set<Class<?>> received = new LinkedHashSet<>();
        for (ListenerOperation listener : listeners.get()) {
            addRecordOf(listener.signature().payload(), received);
            if (sendsResults(listener)) {
                addRecordOf(listener.signature().result(), sent);
            }
        }
        List<Runnable> steps = new ArrayList<>();
        received.forEach(type -> steps.add(registry.checkOf(instanceOf(type))));
        steps.add(registry::checkBucket);
        sent.forEach(type -> steps.add(() -> registry.register(instanceOf(type).getSchema())));
        runOrPostpone(steps);
        FutureTask<Boolean> task = new FutureTask<>(this::keepRegistered, true);
        background = task;
        registry.clock().execute("nats-avro-schemas", task);
    }

    private static boolean sendsResults(ListenerOperation listener) {
        return !listener.sendTo().isEmpty()
                || listener.source() instanceof ListenerOperation.FromSubscription
                || listener.source() instanceof ListenerOperation.FromService;
    }

    private void addRecordOf(@Nullable Type type, Set<Class<?>> records) {
        if (type instanceof Class<?> raw && isSentAsAvro(raw)) {
            records.add(raw);
        }
    }

    /** The converter takes the schema from an instance too. */
    private static SpecificRecord instanceOf(Class<?> type) {
        return (SpecificRecord) BeanUtils.instantiateClass(type);
    }

    @Override
    public void checkReceiver(Type payload) {
        if (payload instanceof ParameterizedType wrapper) {
            List.of(wrapper.getActualTypeArguments()).forEach(this::checkReceiver);
        } else if (payload instanceof WildcardType wildcard) {
            checkReceiver(wildcard.getUpperBounds()[0]);
        } else if (payload instanceof Class<?> raw && isSentAsAvro(raw)) {
            runOrPostpone(List.of(registry.checkOf(instanceOf(raw))));
        }
    }

    /** What would have failed the start if the bucket had answered in time, and still applies. */
    public List<String> refusals() {
        return refusals.values().stream().distinct().sorted().toList();
    }

    /** The start waits for the bucket only once. */
    private void runOrPostpone(List<Runnable> steps) {
        long deadline = registry.clock().deadlineAfter(wait);
        for (Runnable step : steps) {
            if (!postponed.isEmpty() || !isDoneBy(deadline, step)) {
                postponed.add(step);
            }
        }
    }

    private boolean isDoneBy(long deadline, Runnable step) {
        while (true) {
            try {
                step.run();
                return true;
            } catch (SchemaUnavailableException e) {
                if (registry.clock().hasPassed(deadline) || !pause(PAUSE)) {
                    log.warn(
                            "Avro schemas are checked and registered in the background, and not sent before: {}",
                            e.getMessage());
                    return false;
                }
            }
        }
    }

    private void keepRegistered() {
        Future<?> own = background;
        while (pause(registry.restoreInterval()) && own != null && !own.isCancelled()) {
            succeeds(registry::restore);
            succeeds(registry::findUnchecked);
            postponed.removeIf(step -> succeeds(() -> runAndNoteRefusal(step)));
        }
    }

    private void runAndNoteRefusal(Runnable step) {
        try {
            step.run();
            refusals.remove(step);
        } catch (PayloadConversionException refused) {
            refusals.put(step, String.valueOf(refused.getMessage()));
            throw refused;
        }
    }

    private static boolean succeeds(Runnable step) {
        try {
            step.run();
            return true;
        } catch (SchemaUnavailableException e) {
            log.debug("The schema bucket does not answer", e);
        } catch (NatsException e) {
            log.error("{}", e.getMessage());
        } catch (RuntimeException e) {
            log.error("Avro schemas could not be registered", e);
        }
        return false;
    }

    private boolean pause(Duration time) {
        try {
            registry.clock().sleep(time);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void stop() {
        Future<?> running = background;
        background = null;
        if (running != null) {
            running.cancel(true);
        }
    }

    @Override
    public boolean isRunning() {
        return background != null;
    }

    /** After a declared bucket is provisioned, and before listeners start. */
    @Override
    public int getPhase() {
        return TopologyProvisioner.PHASE + 500;
    }
}
