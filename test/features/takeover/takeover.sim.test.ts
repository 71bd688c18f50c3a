import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { heldSpec, releasedSpec, switchingSpec } from "../../../src/model/node/hold.ts";
import { ManagerAddresses } from "../../../src/node/lifecycle/manager-addresses.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { SimRun } from "../../random-runs/run.ts";
import { MixedGroup } from "./mixed-group.ts";
import { TakeoverSim } from "./takeover-sim.ts";

for (const seed of [1, 2, 21, 970]) {
  test.serial(`takeover: seed ${seed} is taken over and handed back under faults`, async (t) => {
    await t.notThrowsAsync(new TakeoverSim(new SimRun({ seed })).run());
  });
}

test.serial("takeover: Docker's manager joins a group that had learners", async (t) => {
  const group = new MixedGroup(new Simulation(1));
  await group.form(["skein", "skein", "docker"]);
  await t.notThrowsAsync(group.converge());
});

test.serial("takeover: without Docker, a killed leader is replaced within 1 s", async (t) => {
  const group = new MixedGroup(new Simulation(1));
  const [docker] = await group.form(["docker", "skein", "skein", "skein"]);
  await group.until("Skein leads", () => group.leader?.program === "skein");
  await group.leave(docker!);
  await group.converge();

  group.leader!.kill();

  await t.notThrowsAsync(group.sim.runUntil(() => group.leader !== undefined, 1000));
});

test.serial(
  "takeover: a leader that loses power while it removes Docker's manager leads again",
  async (t) => {
    for (let step = 0; step < 24; step++) {
      const group = new MixedGroup(new Simulation(step));
      const [docker, skein] = await group.form(["docker", "skein"]);
      await group.until("Skein leads", () => group.leader === skein);
      group.sim.schedule(1 + step / 3, () => {
        skein!.kill();
        skein!.disk!.losePower();
        group.sim.schedule(8000, () => skein!.start());
      });
      await group.leave(docker!);
      await t.notThrowsAsync(group.converge());
    }
  },
);

test.serial("takeover: Docker's manager repeats a join whose response it has missed", async (t) => {
  const group = new MixedGroup(new Simulation(1));
  await group.form(["skein"]);
  const docker = group.add("m2");
  group.sim.logBook.onLine(({ message }) => {
    if (message !== "manager admitted") return;
    group.sim.schedule(0, () => docker.kill());
    group.sim.schedule(30_000, () => docker.start());
  });
  await group.join(docker, "docker");
  await t.notThrowsAsync(group.converge());
});

test.serial("ManagerAddresses: lists a former member for as long as it is held", async (t) => {
  const group = new MixedGroup(new Simulation(1));
  const [docker, skein] = await group.form(["docker", "skein"]);
  await group.until("Skein leads", () => group.leader === skein);
  const { store, raft } = skein!.manager!;
  const addresses = new ManagerAddresses(store, () => raft.status().members);
  const listed = (): string[] => addresses.list().map(({ address }) => address);
  t.is(listed().length, 2);

  await group.changeSpec(docker!, heldSpec);
  await group.leave(docker!);
  t.deepEqual(listed(), ["m2:2377", "m1:2377"]);

  await group.changeSpec(docker!, releasedSpec);
  t.deepEqual(listed(), ["m2:2377"]);
});

test.serial(
  "ManagerAddresses: a restarted pilot lists the manager that is switching",
  async (t) => {
    const group = new MixedGroup(new Simulation(1));
    const [docker, pilot] = await group.form(["docker", "skein"]);
    await group.label(pilot!, LABELS.pilot.key);
    await group.until("the pilot leads", () => group.leader === pilot);
    await group.changeSpec(docker!, (spec) => switchingSpec(spec, "m1:2377"));
    await group.leave(docker!);

    pilot!.kill();
    pilot!.start();
    await group.converge();

    const { store, raft } = pilot!.manager!;
    const addresses = new ManagerAddresses(store, () => raft.status().members);
    const listed = (): string[] => addresses.list().map(({ address }) => address);
    t.deepEqual(listed(), ["m2:2377", "m1:2377"]);
    t.is(listed().length, 2);
    await group.changeSpec(docker!, releasedSpec);
    t.deepEqual(listed(), ["m2:2377"]);
  },
);
