package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.replication.OperatorLog;
import dev.natsbroker.broker.replication.PeerNetwork;

/** The server that hosts the replicas. */
record Host(String name, PeerNetwork network, OperatorLog log, Tuning tuning, Disk disk, LogBudgets budgets) {}
