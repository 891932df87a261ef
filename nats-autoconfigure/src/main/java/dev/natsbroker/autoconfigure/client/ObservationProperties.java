package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.observation.ObservationSampling;
import org.apiguardian.api.API;

/**
 * Observation settings, below {@code nats.observation}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class ObservationProperties {
    /** Share of the messages that are observed, from 0 to 1. Messages that continue a trace are always observed. */
    private double probability = 1;

    public double getProbability() {
        return probability;
    }

    public void setProbability(double probability) {
        this.probability = new ObservationSampling(probability).probability();
    }

    ObservationSampling sampling() {
        return new ObservationSampling(probability);
    }
}
