package dev.natsbroker.broker.auth;

/** Sets Bouncy Castle up. The setting is for the whole JVM, so a broker that needs no such cryptography leaves it alone. */
final class BouncyCastle {
    private BouncyCastle() {}

    /**
     * Call it before the first use. Bouncy Castle would otherwise unpack and load native libraries that our algorithms do not use, and the JVM
     * would warn of that. The application's own value stays.
     */
    static void avoidNativeCode() {
        System.getProperties().putIfAbsent("org.bouncycastle.native.cpu_variant", "java");
    }
}
