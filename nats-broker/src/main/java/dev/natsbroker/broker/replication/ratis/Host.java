package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.runtime.ServerLog;

/** The server that replicas live on. */
record Host(String name, PeerNetwork network, ServerLog log, Tuning tuning, Disk disk) {}
