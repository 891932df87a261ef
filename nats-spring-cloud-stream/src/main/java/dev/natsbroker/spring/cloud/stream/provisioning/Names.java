package dev.natsbroker.spring.cloud.stream.provisioning;

/** Derives stream and consumer names, which do not allow all characters of subjects. */
public final class Names {
    private Names() {}

    /**
     * The stream for a destination: {@code orders_created} for {@code orders.created}, {@code orders_all} for {@code
     * orders.>}.
     */
    public static String stream(String destination) {
        return destination.replace('.', '_').replace("*", "any").replace(">", "all");
    }

    /** The durable consumer of a group: {@code orders_created-billing}. Groups may read several subjects of one stream. */
    public static String consumer(String subject, String group) {
        return stream(subject) + "-" + group.replace('.', '_');
    }
}
