package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A network namespace for each server, bridged to the namespace of this process, where the clients run. There is no external connectivity. The
 * kernel removes everything when this process exits. Hosts are numbered from 1.
 */
record Network(int hosts) {

    static Network make(int hosts) throws IOException {
        Command.run("ip link set lo up");
        Command.run("ip link add name hub up type bridge");
        Command.run("ip address add " + addressOf(254) + "/24 dev hub");
        for (int host = 1; host <= hosts; host++) {
            String name = namespaceOf(host);
            Command.run("ip netns add " + name);
            Command.run("ip link add name " + name + " type veth peer name eth0 netns " + name);
            Command.run("ip link set " + name + " master hub up");
            Command.run("ip -n " + name + " address add " + addressOf(host) + "/24 dev eth0");
            Command.run("ip -n " + name + " link set eth0 up");
            Command.run("ip -n " + name + " link set lo up");
            filter(host, "add table ip faults; add chain ip faults arriving { type filter hook input priority 0; }");
        }
        return new Network(hosts);
    }

    static String namespaceOf(int host) {
        return "host" + host;
    }

    static String addressOf(int host) {
        return "198.18.0." + host;
    }

    /** Drops packets at the receiver, so that the sender gets no error. */
    void drop(List<Server> senders, List<Server> receivers) throws IOException {
        String addresses = senders.stream().map(Server::address).collect(Collectors.joining(","));
        for (Server receiver : receivers) {
            filter(receiver.host(), "add rule ip faults arriving ip saddr { " + addresses + " } drop");
        }
    }

    /** Limits the inbound bandwidth of a server. */
    void slowDown(Server server, long bytesPerSecond) throws IOException {
        Command.run(
                "tc qdisc replace dev " + namespaceOf(server.host()) + " root tbf burst 256kb latency 100ms rate",
                8 * bytesPerSecond);
    }

    /** Reverts {@link #slowDown}. */
    void speedUp(Server server) throws IOException {
        Command.run("tc qdisc delete dev " + namespaceOf(server.host()) + " root");
    }

    void heal() throws IOException {
        for (int host = 1; host <= hosts; host++) {
            filter(host, "flush chain ip faults arriving");
        }
    }

    private static void filter(int host, String rules) throws IOException {
        Command.run("ip netns exec " + namespaceOf(host) + " nft", rules);
    }
}
