import type { Session } from '../nats';
import { type AccountTraffic, accountStatistics, type ServerId, sum } from '../system/api';
import { type Reading, ratesBetween, type Traffic } from '../system/traffic';

export interface AccountOnServer extends ServerId, Reading {
  clients: number;
  rates?: Traffic;
}

export async function loadAccountTraffic(
  session: Session,
  previous: AccountOnServer[] = [],
): Promise<AccountOnServer[]> {
  return (await accountStatistics(session)).map(({ server: { id, name, time }, data }) => {
    const count = (direction: 'sent' | 'received', unit: 'msgs' | 'bytes') =>
      sum(data.account_statz, (each) => ofClients(each[direction], unit));
    const counters = {
      in_msgs: count('received', 'msgs'),
      out_msgs: count('sent', 'msgs'),
      in_bytes: count('received', 'bytes'),
      out_bytes: count('sent', 'bytes'),
    };
    const reading = { time: Date.parse(time), counters };
    const before = previous.find((server) => server.id === id);
    return {
      id,
      name,
      ...reading,
      clients: sum(data.account_statz, ({ conns }) => conns),
      rates: ratesBetween(before, reading),
    };
  });
}

function ofClients(traffic: AccountTraffic, unit: 'msgs' | 'bytes'): number {
  return traffic[unit] - sum([traffic.routes, traffic.gateways, traffic.leafs], (part) => part?.[unit]);
}
