import test from "ava";
import { errorCodeOf } from "../../../src/base/errors.ts";
import { followLeadership } from "../../../src/manager/leader/leader.ts";
import { Simulation } from "../../simulator/simulation.ts";

test.serial("followLeadership: the work of a lost term ends as unavailable", async (t) => {
  const sim = new Simulation(1);
  const daemon = new AbortController();
  const listeners = new Set<() => void>();
  let isLeading = true;
  const source = {
    leading: () => isLeading,
    observe(listener: () => void) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const lead = async (signal: AbortSignal): Promise<void> => {
    isLeading = false;
    for (const listener of listeners) listener();
    t.is(errorCodeOf(signal.reason), "unavailable");
    daemon.abort();
  };

  await sim.finish(followLeadership(source, lead, sim.process("m1"), daemon.signal));
});
