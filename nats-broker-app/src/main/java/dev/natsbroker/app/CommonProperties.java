package dev.natsbroker.app;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the server does with Spring Boot's common properties, by the name of a property or of its variable. Loads no class of Spring. */
final class CommonProperties {
    private static final Pattern LOG_LEVELS = Pattern.compile("logging\\.(level|group)[.\\[].+");
    private static final Pattern LOG_OUTPUT = Pattern.compile("logging\\.(config|file\\.(name|path)|console\\.enabled"
            + "|(structured|pattern|charset|threshold|logback)\\..+|include.?application.+|exception.?conversion.+)");
    private static final Pattern ACTUATOR = Pattern.compile(
            "management\\.(endpoints?|health|info|metrics|observations|prometheus|defaults|simple)\\..+");
    private static final Pattern CONTEXT =
            Pattern.compile("management\\..+|spring\\.(?!(config|profiles|ssl|application)\\.).+");

    private static final String PROMETHEUS = "let Prometheus scrape /actuator/prometheus";

    private record Unused(Pattern names, String advice) {
        Unused(String names, String advice) {
            this(Pattern.compile(names), advice);
        }
    }

    private static final List<Unused> UNUSED = List.of(
            new Unused(
                    "(management\\.)?server\\.port",
                    "Actuator is on the monitoring port; set nats.broker.http-port, and nats.broker.port for clients"),
            new Unused(
                    "(management\\.)?server\\.address",
                    "set nats.broker.http-host for Actuator, and nats.broker.host for clients"),
            new Unused(
                    "(management\\.)?server\\.ssl\\..+",
                    "set nats.broker.tls.bundle, and nats.broker.https-port for Actuator"),
            new Unused(
                    "management\\.server\\.base.?path|server\\.servlet\\.context.?path",
                    "set management.endpoints.web.base-path"),
            new Unused(
                    "server\\.shutdown|spring\\.lifecycle\\..+",
                    "to stop gradually, send SIGUSR2, and set nats.broker.lame-duck.duration"),
            new Unused(
                    "server\\.(compression|http2|netty|reactive|servlet|tomcat|jetty|error)\\..+|server\\.max.?http.+",
                    "the monitoring port has only the settings nats.broker.http-*"),
            new Unused("spring\\.pid\\..+", "set nats.broker.pid-file"),
            new Unused(
                    "spring\\.security\\..+",
                    "Actuator has no login; restrict it with nats.broker.http-host, and clients with nats.broker.authorization"),
            new Unused("spring\\.cloud\\..+", "mount the values as files, and set spring.config.import=configtree:"),
            new Unused("logging\\.log4j2\\..+", "set logging.logback.rollingpolicy.*, or logging.config"),
            new Unused(
                    "management\\.(?!(prometheus|defaults|simple)\\.)\\w+\\.metrics\\.export\\..+"
                            + "|management\\.prometheus\\.metrics\\.export\\.pushgateway\\..+",
                    PROMETHEUS),
            new Unused(
                    "management\\.(tracing|otlp|opentelemetry|zipkin|logging|httpexchanges|auditevents)\\..+",
                    "the server exports only meters; " + PROMETHEUS));

    /** For the names that remain. A variable such as {@code SERVER_NAME} is not meant for Spring. */
    private static final List<Unused> OTHERS = List.of(
            new Unused("(management\\.)?server\\..+", "the monitoring port has only the settings nats.broker.http-*"),
            new Unused("logging\\..+", "set logging.level.<logger>, logging.file.name or logging.structured.format.*"),
            new Unused("management\\..+", "Actuator is configured below management.endpoint and management.endpoints"));

    private CommonProperties() {}

    /** The name of a property or variable in the form that the patterns here match. */
    static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '.');
    }

    static boolean isOfLog(String name) {
        return isOfLogLevels(name) || isOfLogOutput(name);
    }

    static boolean isOfLogLevels(String name) {
        return LOG_LEVELS.matcher(plain(name)).matches();
    }

    /** Whether it asks for Spring Boot's format and destinations. */
    static boolean isOfLogOutput(String name) {
        return LOG_OUTPUT.matcher(plain(name)).matches();
    }

    static boolean isOfActuator(String name) {
        return ACTUATOR.matcher(plain(name)).matches();
    }

    /** Whether the application context reads it, so that a wrong value shows only when that starts. */
    static boolean isOfContext(String name) {
        return CONTEXT.matcher(plain(name)).matches();
    }

    /**
     * Says what to use instead of a property that has no effect.
     *
     * @param isAmbient whether it is a variable or a system property, which may be meant for another program
     */
    static Optional<String> warningAbout(String name, boolean isAmbient) {
        boolean mayBeUnknown = !isAmbient && !isOfLog(name) && !isOfActuator(name);
        return adviceOn(name, UNUSED)
                .or(() -> mayBeUnknown ? adviceOn(name, OTHERS) : Optional.empty())
                .map(advice -> name + " has no effect: " + advice);
    }

    private static Optional<String> adviceOn(String name, List<Unused> rules) {
        return rules.stream()
                .filter(rule -> rule.names().matcher(plain(name)).matches())
                .map(Unused::advice)
                .findFirst();
    }
}
