package dev.natsbroker.samples.orders;

import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.NatsHeaders;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.stereotype.Component;

/** Receives all order messages from all regions. It is not in a queue group, so it takes no messages away from other subscribers. */
@Component
class Auditor {
    private static final Logger log = LoggerFactory.getLogger(Auditor.class);

    private final Map<String, Integer> messagesBySubject = new ConcurrentHashMap<>();

    @Subscribe("orders.>")
    void note(byte[] ignored, @Header(NatsHeaders.SUBJECT) String subject) {
        int count = messagesBySubject.merge(subject, 1, Integer::sum);
        log.info("    auditor: message {} on {}", count, subject);
    }

    Map<String, Integer> messagesBySubject() {
        return new TreeMap<>(messagesBySubject);
    }
}
