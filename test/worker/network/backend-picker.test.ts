import test from "ava";
import { BackendPicker } from "../../../src/worker/network/backend-picker.ts";
import { Simulation } from "../../simulator/simulation.ts";

test("BackendPicker: an active client with affinity keeps its backend while the backend exists", async (t) => {
  const sim = new Simulation(1);
  const picker = new BackendPicker(sim.process("w1").clock);
  const backends = ["a", "b", "c"];
  t.is(new Set(backends.map((client) => picker.pick(client, backends, 0))).size, 3);

  const sticky = picker.pick("me", backends, 10);
  for (let count = 0; count < 5; count++) {
    await sim.advance(9_000);
    picker.pick("other", backends, 10);
    t.is(picker.pick("me", backends, 10), sticky);
  }
  const left = backends.filter((each) => each !== sticky);
  t.true(left.includes(picker.pick("me", left, 10) ?? ""));
  t.is(picker.pick("me", [], 10), undefined);
});
