// Measured usage of the hosts, as opposed to their tasks' reservations.
import { described, list, number, object, text, type TypeOf } from "./shape.ts";
import { bytesText, counted, cpusText } from "./text.ts";

/** Per host and resource. */
const MAX_USERS = 3;

const USER = object({ name: text, amount: number });
export type ResourceUser = TypeOf<typeof USER>;

const GAUGE = object({
  used: number,
  total: number,
  users: described(list(USER), "The largest, in descending order."),
});
export type Gauge = TypeOf<typeof GAUGE>;

export const HOST = object(
  { id: text, name: text },
  {
    memory: described(GAUGE, "Bytes, without reclaimable caches. The users are services."),
    load: described(GAUGE, "Load average of one minute, and CPUs. The users are services."),
    disk: described(GAUGE, "Bytes on the fullest system disk. The users are the host's volumes."),
  },
);
export type HostGauges = TypeOf<typeof HOST>;

export const HOST_LIST = described(list(HOST), "Those with a recent report, the busiest first.");

export const RESOURCES = ["memory", "load", "disk"] as const;
export type HostResource = (typeof RESOURCES)[number];

export function largestUsers<T>(all: readonly T[], amountOf: (user: T) => number): readonly T[] {
  return all
    .filter((each) => amountOf(each) > 0)
    .sort((left, right) => amountOf(right) - amountOf(left))
    .slice(0, MAX_USERS);
}

export function gaugeText(resource: HostResource, { used, total }: Gauge): string {
  return resource === "load"
    ? `${used.toFixed(2)} on ${counted(total, "CPU")}`
    : `${bytesText(used)} of ${bytesText(total)}`;
}

export function userTexts(resource: HostResource, { users }: Gauge): readonly string[] {
  return users.map(
    ({ name, amount }) =>
      `${name} ${resource === "load" ? `${cpusText(amount)} CPUs` : bytesText(amount)}`,
  );
}
