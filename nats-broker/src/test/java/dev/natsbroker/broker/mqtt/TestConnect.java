package dev.natsbroker.broker.mqtt;

import org.jspecify.annotations.Nullable;

/** Builds a CONNECT, without keep-alive unless it is set. Properties are left out before version 5. */
public final class TestConnect {

    private static final int CLEAN = 0x02;
    private static final int NEVER = -1;

    private final String clientId;
    private final TestBytes properties = new TestBytes();
    private int flags;
    private int keepAliveSeconds;
    private @Nullable TestPublish will;
    private @Nullable String user;
    private @Nullable String password;

    private TestConnect(String clientId) {
        this.clientId = clientId;
    }

    /** A new session that ends with the connection. */
    public static TestConnect clean(String clientId) {
        return new TestConnect(clientId).flags(CLEAN);
    }

    /** Resumes a session, and keeps it for ever. */
    public static TestConnect kept(String clientId) {
        return kept(clientId, NEVER);
    }

    /** Resumes a session, and in version 5 keeps it for a time. */
    public static TestConnect kept(String clientId, int expirySeconds) {
        return new TestConnect(clientId).with(TestProperty.SESSION_EXPIRY, expirySeconds);
    }

    /** Sets bits of the connect flags, whether they fit the payload or not. */
    public TestConnect flags(int bits) {
        flags |= bits;
        return this;
    }

    public TestConnect keepAlive(int seconds) {
        keepAliveSeconds = seconds;
        return this;
    }

    public TestConnect will(TestPublish will) {
        this.will = will;
        return flags(will.willFlags());
    }

    public TestConnect login(@Nullable String user, @Nullable String password) {
        this.user = user;
        this.password = password;
        return flags((user == null ? 0 : 0x80) | (password == null ? 0 : 0x40));
    }

    public TestConnect with(TestProperty property, Object value) {
        properties.raw(property.of(value).toArray());
        return this;
    }

    public byte[] toPacket(int version) {
        String name = (version & ~MqttTestClient.BRIDGE) == MqttTestClient.V31 ? "MQIsdp" : "MQTT";
        TestBytes out = new TestBytes().string(name).u8(version).u8(flags).u16(keepAliveSeconds);
        out.properties(version, properties).string(clientId);
        if (will != null) {
            will.writeAsWill(version, out);
        }
        if (user != null) {
            out.string(user);
        }
        if (password != null) {
            out.string(password);
        }
        return out.toPacket(0x10);
    }
}
