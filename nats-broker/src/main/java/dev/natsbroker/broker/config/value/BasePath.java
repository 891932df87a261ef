package dev.natsbroker.broker.config.value;

import java.util.ArrayDeque;
import java.util.Deque;

/** The path prefix of the monitoring endpoints. */
public final class BasePath {

    private BasePath() {}

    /** Returns the path with one leading slash, no trailing slash, and no empty, {@code .} or {@code ..} segments. */
    public static String normalize(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.addLast(part);
            }
        }
        return "/" + String.join("/", parts);
    }
}
