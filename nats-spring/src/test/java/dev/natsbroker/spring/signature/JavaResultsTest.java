package dev.natsbroker.spring.signature;

import java.util.List;

/** What a Java listener may return. */
class JavaResultsTest extends SignatureContract {
    private String tea() {
        return work("tea");
    }

    @Signature
    void nothing(List<String> orders) {
        tea();
    }

    @Signature(sends = "tea")
    String value(List<String> orders) {
        return tea();
    }
}
