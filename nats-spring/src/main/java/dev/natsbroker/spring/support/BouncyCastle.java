package dev.natsbroker.spring.support;

import org.apiguardian.api.API;

/**
 * Sets up Bouncy Castle, with which jnats handles NKeys. The setting is for the whole JVM, so an application without NKeys does not get it.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class BouncyCastle {
    private BouncyCastle() {}

    /**
     * Call it before the first use of a key. Bouncy Castle would otherwise unpack and load native libraries that NKeys do not use, and the JVM
     * would warn of that. The application's own value stays.
     */
    public static void avoidNativeCode() {
        System.getProperties().putIfAbsent("org.bouncycastle.native.cpu_variant", "java");
    }
}
