import { rateOf, sum } from './api';

/** Counters, or their rates per second. "In" is what a server has received. */
export interface Traffic {
  in_msgs: number;
  out_msgs: number;
  in_bytes: number;
  out_bytes: number;
}

export interface Reading {
  /** By the server's clock. */
  time: number;
  counters: Traffic;
}

function trafficOf(value: (key: keyof Traffic) => number): Traffic {
  return {
    in_msgs: value('in_msgs'),
    out_msgs: value('out_msgs'),
    in_bytes: value('in_bytes'),
    out_bytes: value('out_bytes'),
  };
}

export function ratesBetween(before: Reading | undefined, now: Reading): Traffic | undefined {
  return before && trafficOf((key) => rateOf(now.counters[key], before.counters[key], now.time - before.time) ?? 0);
}

/** Adds rates, not counters, whose sum would jump when a server comes or goes. */
export function totalRates(servers: { rates?: Traffic }[]): Traffic | undefined {
  return servers.some(({ rates }) => rates) ? trafficOf((key) => sum(servers, ({ rates }) => rates?.[key])) : undefined;
}
