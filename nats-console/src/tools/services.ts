/** The counters of an endpoint, or their sum. */
export interface Totals {
  requests: number;
  errors: number;
  nanos: number;
}
export interface Endpoint extends Totals {
  name: string;
  subject: string;
  lastError: string;
}
export interface Instance extends Totals {
  service: string;
  id: string;
  version: string;
  started: string;
  endpoints: Endpoint[];
}
export interface Service extends Totals {
  name: string;
  instances: Instance[];
  endpoints: Endpoint[];
}

/** Any client can respond, so no field is trusted to have its type. */
export type Untrusted = Record<string, unknown>;

const text = (value: unknown) => (typeof value === 'string' ? value.slice(0, 1000) : '');
const count = (value: unknown) => (typeof value === 'number' ? value : 0);

/** Sums the responses to `$SRV.STATS` (ADR-32) by service and endpoint. */
export function servicesOf(responses: Untrusted[]): Service[] {
  const all = responses
    .map(instanceOf)
    .filter(({ service }) => service)
    .sort((one, other) => one.service.localeCompare(other.service) || one.id.localeCompare(other.id));
  return groups(all, ({ service }) => service).map((instances) => ({
    name: instances[0].service,
    instances,
    endpoints: groups(
      instances.flatMap(({ endpoints }) => endpoints),
      endpointKey,
    ).map((same) => ({ ...(same.find(({ lastError }) => lastError) ?? same[0]), ...sum(same) })),
    ...sum(instances),
  }));
}

export const endpointKey = ({ name, subject }: Endpoint) => `${name} ${subject}`;

function instanceOf(stats: Untrusted): Instance {
  const listed: (Untrusted | null)[] = Array.isArray(stats.endpoints) ? stats.endpoints : [];
  const endpoints = listed
    .filter((each) => each !== null)
    .map((each) => ({
      name: text(each.name),
      subject: text(each.subject),
      lastError: text(each.last_error),
      requests: count(each.num_requests),
      errors: count(each.num_errors),
      nanos: count(each.processing_time),
    }));
  return {
    service: text(stats.name),
    id: text(stats.id),
    version: text(stats.version),
    started: text(stats.started),
    endpoints,
    ...sum(endpoints),
  };
}

function sum(parts: Totals[]): Totals {
  const of = (field: keyof Totals) => parts.reduce((total, part) => total + part[field], 0);
  return { requests: of('requests'), errors: of('errors'), nanos: of('nanos') };
}

function groups<T>(items: T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const byKey = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = byKey.get(keyOf(item));
    byKey.set(keyOf(item), group ? [...group, item] : [item]);
  }
  return [...byKey.values()];
}
