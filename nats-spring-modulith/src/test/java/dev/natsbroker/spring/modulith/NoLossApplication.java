package dev.natsbroker.spring.modulith;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.Externalized;
import org.springframework.util.Assert;
import reactor.core.publisher.Flux;

/** Takes jobs in all the ways of the starter and the binder; a job says how often it fails. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
class NoLossApplication {

    /** The subjects below {@code work} that it reads. */
    static final List<String> WAYS = List.of("listener", "result", "batch", "function", "batches", "flux");

    record Job(String id, int failures) {}

    @Externalized("out.event::#{id}")
    record Event(String id) {}

    /** What outlasts a restart. */
    static final class Ledger {
        final Set<String> handled = ConcurrentHashMap.newKeySet();
        final Map<String, Integer> successes = new ConcurrentHashMap<>();
        private final Map<String, Integer> calls = new ConcurrentHashMap<>();

        Job attempt(Job job) {
            Assert.state(calls.merge(job.id(), 1, Integer::sum) > job.failures(), () -> job + " fails");
            successes.merge(job.id(), 1, Integer::sum);
            return job;
        }

        void handle(Job job) {
            handled.add(attempt(job).id());
        }
    }

    private final Ledger ledger;

    NoLossApplication(Ledger ledger) {
        this.ledger = ledger;
    }

    @Bean
    static EventExternalizationConfiguration externalization() {
        return EventExternalizationConfiguration.defaults("dev.natsbroker.spring.modulith")
                .build();
    }

    @JetStreamListener(stream = "WORK", consumer = "listener", subjects = "work.listener", ackWait = "3s")
    void listener(Job job) {
        ledger.handle(job);
    }

    @JetStreamListener(stream = "WORK", consumer = "result", subjects = "work.result", ackWait = "3s")
    @SendTo("out.result")
    Job result(Job job) {
        return ledger.attempt(job);
    }

    @JetStreamListener(stream = "WORK", consumer = "batch", subjects = "work.batch", ackWait = "3s", batch = true)
    void batch(List<Job> jobs) {
        handleEach(jobs);
    }

    @Bean
    Function<Job, Job> function() {
        return ledger::attempt;
    }

    @Bean
    Consumer<List<Job>> batches() {
        return this::handleEach;
    }

    @Bean
    Function<Flux<Job>, Flux<Job>> flux() {
        return jobs -> jobs.map(ledger::attempt);
    }

    private void handleEach(List<Job> jobs) {
        Map<Integer, Throwable> failures = new TreeMap<>();
        for (int i = 0; i < jobs.size(); i++) {
            try {
                ledger.handle(jobs.get(i));
            } catch (IllegalStateException e) {
                failures.put(i, e);
            }
        }
        if (!failures.isEmpty()) {
            throw new BatchFailureException(failures);
        }
    }
}
