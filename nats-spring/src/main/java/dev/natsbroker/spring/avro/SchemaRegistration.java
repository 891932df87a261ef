package dev.natsbroker.spring.avro;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.config.ListenerOperation;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.SchemaRegistry;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.apache.avro.Schema;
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
 * because the converter writes no record before its schema is registered.
 */
public final class SchemaRegistration implements SmartLifecycle {
    private static final Logger log = LoggerFactory.getLogger(SchemaRegistration.class);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final BucketSchemaRegistry registry;
    private final PayloadConverters converters;
    private final List<Class<?>> listed;
    private final Supplier<List<ListenerOperation>> listeners;
    private final Duration wait;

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
        List<Schema> sent = new ArrayList<>();
        List<Schema> received = new ArrayList<>();
        listed.forEach(type -> addSchemaOf(type, sent));
        for (ListenerOperation listener : listeners.get()) {
            addSchemaOf(listener.signature().payload(), received);
            if (sendsResults(listener)) {
                addSchemaOf(listener.signature().result(), sent);
            }
        }
        Runnable declared = () -> {
            registry.checkReaders(received);
            sent.forEach(registry::register);
        };
        Runnable left = isDoneInTime(declared) ? null : declared;
        FutureTask<Boolean> task = new FutureTask<>(() -> keepRegistered(left), true);
        background = task;
        registry.clock().execute("nats-avro-schemas", task);
    }

    private static boolean sendsResults(ListenerOperation listener) {
        return !listener.sendTo().isEmpty()
                || listener.source() instanceof ListenerOperation.FromSubscription
                || listener.source() instanceof ListenerOperation.FromService;
    }

    /** From an instance, as the converter takes it. */
    private void addSchemaOf(@Nullable Type type, List<Schema> schemas) {
        if (type instanceof Class<?> raw && isSentAsAvro(raw)) {
            schemas.add(((SpecificRecord) BeanUtils.instantiateClass(raw)).getSchema());
        }
    }

    private boolean isDoneInTime(Runnable declared) {
        long deadline = registry.clock().deadlineAfter(wait);
        while (true) {
            try {
                declared.run();
                return true;
            } catch (SchemaUnavailableException e) {
                if (registry.clock().hasPassed(deadline) || !pause(PAUSE)) {
                    log.warn("Avro schemas are registered in the background, and not sent before: {}", e.getMessage());
                    return false;
                }
            }
        }
    }

    private void keepRegistered(@Nullable Runnable declared) {
        Runnable left = declared;
        Future<?> own = background;
        while (pause(registry.restoreInterval()) && own != null && !own.isCancelled()) {
            succeeds(registry::restore);
            succeeds(registry::findUnchecked);
            if (left != null && succeeds(left)) {
                left = null;
            }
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
