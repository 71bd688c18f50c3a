import test from "ava";
import { BackendPicker } from "../../../src/worker/network/backend-picker.ts";
import { Simulation } from "../../sim/simulation.ts";

test("BackendPicker: an active client with affinity keeps its backend while the backend exists", async (t) => {
  const sim = new Simulation(1);
  const choice = new BackendPicker(sim.process("w1").clock);
  const backends = ["a", "b", "c"];
  t.is(new Set(backends.map((client) => choice.pick(client, backends, 0))).size, 3);

  const kept = choice.pick("me", backends, 10);
  for (let count = 0; count < 5; count++) {
    await sim.advance(9_000);
    choice.pick("other", backends, 10);
    t.is(choice.pick("me", backends, 10), kept);
  }
  const left = backends.filter((each) => each !== kept);
  t.true(left.includes(choice.pick("me", left, 10) ?? ""));
  t.is(choice.pick("me", [], 10), undefined);
});
