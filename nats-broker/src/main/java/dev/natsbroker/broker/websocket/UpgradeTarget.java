package dev.natsbroker.broker.websocket;

/** The protocol that the path of an upgrade request selects. */
enum UpgradeTarget {
    CLIENT,
    LEAF_NODE,
    MQTT;

    static UpgradeTarget of(String uri) {
        int query = uri.indexOf('?');
        String path = query < 0 ? uri : uri.substring(0, query);
        if (path.endsWith("/mqtt")) {
            return MQTT;
        }
        return path.endsWith("/leafnode") ? LEAF_NODE : CLIENT;
    }
}
