package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.client.ConfigurationWriter;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.JetStreamNotEnabledException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;

/**
 * Checks whether a stream or consumer exists and matches the desired configuration, and acts according to the provisioning mode. Calls block
 * and throw {@link JetStreamException} or a subclass.
 *
 * @param <D> the type that describes the desired resource
 * @param <I> the type of the server's info about the resource
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public abstract class Provisioning<D, I> {
    private static final Logger log = LoggerFactory.getLogger(Provisioning.class);
    private static final int CONSUMER_EXISTS = 10148;

    private final Connection connection;
    private final JetStreamOptions options;
    private final Provision provision;
    private final Wisher wisher;

    /** The origin of the desired configuration, which the user can change instead of the resource. */
    public enum Wisher {
        /** A property or a bean; differences are tolerated unless the mode is to validate. */
        DECLARATION("the declaration", "nats.jetstream.provision", false, ""),

        /** A listener, which cannot work with a different configuration. */
        LISTENER(
                "the listener",
                "the listener's provision",
                true,
                ". If another listener uses this consumer, give each a consumer of its own instead");

        private final String who;
        private final String setting;
        private final boolean mustFit;
        private final String caution;

        Wisher(String who, String setting, boolean mustFit, String caution) {
            this.who = who;
            this.setting = setting;
            this.mustFit = mustFit;
            this.caution = caution;
        }
    }

    /** Creates a provisioner that uses the given connection. */
    protected Provisioning(Connection connection, JetStreamOptions options, Provision provision, Wisher wisher) {
        this.connection = connection;
        this.options = options;
        this.provision = provision;
        this.wisher = wisher;
    }

    /** Returns a human-readable name of the resource, e.g. {@code stream 'ORDERS'}. */
    protected abstract String describe(D wanted);

    /** The existing resource; null if there is none. */
    protected abstract @Nullable I find(JetStreamManagement jetStream, D wanted)
            throws IOException, JetStreamApiException;

    /** Returns the differences between the desired and the existing resource. */
    protected abstract List<Difference> differences(D wanted, I existing);

    /** Creates the resource. */
    protected abstract I create(JetStreamManagement jetStream, D wanted) throws IOException, JetStreamApiException;

    /** Updates the resource; unspecified fields are left unchanged. */
    protected abstract I update(JetStreamManagement jetStream, D wanted, I existing)
            throws IOException, JetStreamApiException;

    /** Looks at a resource that existed already, after it was compared and updated. */
    protected I checked(D wanted, I existing, Provision mode) {
        return existing;
    }

    protected final ConfigurationWriter writer() {
        return new ConfigurationWriter(connection, options);
    }

    /** Whether an update may take away what another release needs. */
    protected boolean overwrites() {
        return provision == Provision.OVERWRITE;
    }

    /** A request of the JetStream API. */
    public interface Question<T extends @Nullable Object> {
        /** Sends the request. */
        T ask(JetStreamManagement jetStream) throws IOException, JetStreamApiException;
    }

    /**
     * Makes sure that the resource exists, as far as the mode allows, and returns it.
     *
     * @throws TopologyException if it is missing or does not match and may not be created or updated, or the server rejects the request
     */
    public final I provision(D wanted) {
        return ask(describe(wanted), jetStream -> {
            I existing = find(jetStream, wanted);
            if (existing == null) {
                return createMissing(jetStream, wanted);
            }
            return provision == Provision.NONE
                    ? existing
                    : checked(wanted, fit(jetStream, wanted, existing), provision);
        });
    }

    private I createMissing(JetStreamManagement jetStream, D wanted) throws IOException, JetStreamApiException {
        String name = describe(wanted);
        if (!provision.mayCreate()) {
            throw new TopologyException(
                    sentence(name) + " does not exist; create it, or set " + wisher.setting + " to create or update"
                            + " (it is " + provision.name().toLowerCase(Locale.ROOT) + ")",
                    name,
                    List.of(),
                    0,
                    null);
        }
        try {
            I created = create(jetStream, wanted);
            log.info("Created {}", name);
            return created;
        } catch (JetStreamApiException e) {
            I ofOtherInstance = e.getApiErrorCode() == CONSUMER_EXISTS ? find(jetStream, wanted) : null;
            if (ofOtherInstance == null) {
                throw e;
            }
            return fit(jetStream, wanted, ofOtherInstance);
        }
    }

    private I fit(JetStreamManagement jetStream, D wanted, I existing) throws IOException, JetStreamApiException {
        List<Difference> differences = differences(wanted, existing);
        if (differences.isEmpty() && !overwrites()) {
            return existing;
        }
        String name = describe(wanted);
        if (provision.mayUpdate()) {
            return update(jetStream, wanted, existing, differences);
        }
        if (provision == Provision.VALIDATE || wisher.mustFit) {
            throw new TopologyException(
                    misfit(name, differences) + "; change it or " + wisher.who + ", or set " + wisher.setting
                            + " to update" + wisher.caution,
                    name,
                    differences,
                    0,
                    null);
        }
        log.warn("{} and is left as it is; {}=update would change it", misfit(name, differences), wisher.setting);
        return existing;
    }

    private I update(JetStreamManagement jetStream, D wanted, I existing, List<Difference> differences)
            throws IOException {
        String name = describe(wanted);
        try {
            I updated = update(jetStream, wanted, existing);
            report(name, differences, differences(wanted, updated));
            return updated;
        } catch (JetStreamApiException e) {
            throw new TopologyException(
                    misfit(name, differences) + "; the server refused to update it: " + e.getErrorDescription()
                            + " (err_code " + e.getApiErrorCode() + "); change " + wisher.who
                            + ", or " + remedyFor(e),
                    name,
                    differences,
                    e.getApiErrorCode(),
                    e);
        }
    }

    private static String remedyFor(JetStreamApiException refusal) {
        return switch (refusal.getApiErrorCode()) {
            case ErrorCodes.SUBJECTS_OVERLAP -> "take the subjects from the stream that has them";
            case ErrorCodes.WORK_QUEUE_OVERLAP ->
                "delete the other consumer of these subjects; the queue keeps its jobs";
            default -> "delete it to have it created again";
        };
    }

    private void report(String name, List<Difference> before, List<Difference> after) {
        List<Difference> changed =
                before.stream().filter(each -> !after.contains(each)).toList();
        if (!changed.isEmpty()) {
            log.info("Updated {}: {}", name, Difference.describe(changed));
        }
        if (!after.isEmpty() && !overwrites()) {
            log.warn(
                    "{} keeps what another release may need: {}. When no such release runs or will return, start once with {} set to overwrite",
                    sentence(name),
                    Difference.describe(after),
                    wisher.setting);
        }
    }

    /** Sends a request; {@code name} starts the exception message if it fails. */
    protected final <T extends @Nullable Object> T ask(String name, Question<T> question) {
        try {
            return question.ask(connection.jetStreamManagement(options));
        } catch (JetStreamApiException e) {
            throw refused(name, e);
        } catch (IOException e) {
            throw JetStreamFailures.unanswered("Looking after " + name, JetStreamApi.bind(connection, options), e);
        } catch (IllegalStateException e) {
            throw new JetStreamException("Looking after " + name + " failed: " + e.getMessage(), 0, e);
        }
    }

    private JetStreamException refused(String name, JetStreamApiException e) {
        JetStreamException failure = JetStreamFailures.refused(sentence(name), e);
        return failure instanceof JetStreamNotEnabledException
                ? failure
                : new TopologyException(String.valueOf(failure.getMessage()), name, List.of(), e.getApiErrorCode(), e);
    }

    private String misfit(String name, List<Difference> differences) {
        return sentence(name) + " differs from the desired configuration: " + Difference.describe(differences);
    }

    /** Capitalizes the name for the start of a sentence. */
    private String sentence(String name) {
        return wisher == Wisher.DECLARATION ? "Declared " + name : StringUtils.capitalize(name);
    }
}
