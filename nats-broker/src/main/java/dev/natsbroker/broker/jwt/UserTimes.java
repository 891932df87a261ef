package dev.natsbroker.broker.jwt;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import tools.jackson.databind.JsonNode;

/** The hours of the day in which a user may be connected. */
final class UserTimes {
    private UserTimes() {}

    /**
     * The latest end of the time windows that are open now, in seconds since 1970; 0 if there are no windows.
     *
     * @param claims the fields {@code times} and {@code times_location}
     * @throws InvalidTokenException if no window is open, or one cannot be read
     */
    static long endOfWindow(JsonNode claims, Instant now) {
        JsonNode windows = claims.path("times");
        if (windows.isEmpty()) {
            return 0;
        }
        long latest = 0;
        try {
            String location = claims.path("times_location").asString("");
            ZonedDateTime here = now.atZone(location.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(location));
            for (JsonNode window : windows) {
                LocalTime start = LocalTime.parse(window.path("start").asString(""));
                LocalTime end = LocalTime.parse(window.path("end").asString(""));
                LocalTime time = here.toLocalTime();
                boolean overMidnight = end.isBefore(start);
                boolean isOpen = overMidnight
                        ? !time.isBefore(start) || time.isBefore(end)
                        : !time.isBefore(start) && time.isBefore(end);
                if (isOpen) {
                    ZonedDateTime until = here.with(end);
                    latest = Math.max(latest, (until.isAfter(here) ? until : until.plusDays(1)).toEpochSecond());
                }
            }
        } catch (DateTimeException e) {
            throw new InvalidTokenException("its times cannot be read: " + e.getMessage());
        }
        if (latest == 0) {
            throw new InvalidTokenException("the user may not connect at this time of the day");
        }
        return latest;
    }
}
