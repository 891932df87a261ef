package dev.natsbroker.spring.debezium.resync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.debezium.resync.TableState.Cause;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import org.junit.jupiter.api.Test;

/** A reason that comes while a resync runs. */
class TableStateTest {
    @Test
    void shouldNotPublishAllRowsTwiceForOneRequest() {
        TableState asked = TableState.UNKNOWN.requested("asked", Scope.ALL_ROWS);

        TableState next = asked.doubted("withheld", Scope.ALL_ROWS, Cause.GAP).finished(asked.request(), null);

        assertThat(next.request().cause()).isEqualTo(Cause.GAP);
    }

    @Test
    void shouldNotHideWhatAResyncHasLeftBehindTheNextOne() {
        TableState first = TableState.UNKNOWN.doubted("withheld", Scope.ALL_ROWS, Cause.GAP);

        TableState next = first.doubted("withheld", Scope.ALL_ROWS, Cause.GAP).finished(first.request(), "unreadable");

        assertThat(next.request().cause()).isEqualTo(Cause.UNRESOLVED);
        assertThat(next.doubt()).isEqualTo("unreadable");
    }
}
