package dev.natsbroker.broker.system;

import dev.natsbroker.broker.json.RawJson;
import java.util.List;

/** What the pages {@code /accountz}, {@code /jsz} and {@code /accstatz} show of single accounts. */
record AccountParts(RawJson accountDetail, List<RawJson> accountDetails, List<RawJson> accountStatz) {}
