import { Prng } from "../../../../src/base/prng.ts";
import type { YearOptions } from "../run.ts";
import { ADOPTION_EVENTS } from "./adoptions.ts";
import { DATA_EVENTS } from "./data.ts";
import { HOST_EVENTS } from "./hosts.ts";
import { MAINTENANCE_EVENTS } from "./maintenance.ts";
import { RELEASE_EVENTS } from "./releases.ts";
import { SLIP_EVENTS } from "./slips.ts";

/** These happen to another project. */
const NEIGHBOUR_EVENTS = { ...ADOPTION_EVENTS, ...SLIP_EVENTS, ...MAINTENANCE_EVENTS };

export const EVENTS = { ...RELEASE_EVENTS, ...DATA_EVENTS, ...HOST_EVENTS, ...NEIGHBOUR_EVENTS };

export function eventsNamed(names: readonly string[]): YearOptions["events"] {
  return names.map((name) => [name, EVENTS[name]!]);
}

/** Waiting must not make a busy site worse. Releases and reboots that may fail no request still may not. */
export function busyEventsNamed(names: readonly string[]): YearOptions["events"] {
  return eventsNamed(names).map(([name, event]) => {
    const { allowance } = event;
    if (
      !allowance.failures &&
      (name in RELEASE_EVENTS || name in NEIGHBOUR_EVENTS || allowance.hostLoss)
    )
      return [name, event];
    return [name, { ...event, allowance: { ...allowance, failures: "as without waiting" } }];
  });
}

/** Returns `count` of the names in a random order. None comes again before all have had their turn. */
export function scheduleOf(
  seed: number,
  names: readonly string[],
  count: number,
): readonly string[] {
  const prng = new Prng(seed);
  const rounds = Array.from({ length: Math.ceil(count / names.length) }, () => prng.shuffle(names));
  return rounds.flat().slice(0, count);
}
