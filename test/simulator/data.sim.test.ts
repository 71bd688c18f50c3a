import test from "ava";
import { dataConformance } from "../conformance/data.ts";
import type { DataHost } from "../conformance/data-fixture.ts";
import { SimEngineHost } from "./engine.ts";
import { Simulation } from "./simulation.ts";
import { Sizes } from "./sizes.ts";
import { addSnapshot, receiveSnapshot, streamOf, type SimSnapshots } from "./snapshots.ts";
import type { Request } from "./volumes.ts";

function hostOf(sim: Simulation, hostname: string): DataHost {
  const host = new SimEngineHost(sim, hostname);
  const process = sim.process(hostname);
  const request: Request = (_signal, work, ms = 0) => host.perform(process, ms, work);
  const volumes = host.volumes.connect(process, request);
  return {
    volumes,
    pools: host.pools.open(volumes, request, process.clock),
    poolId: hostname,
    path: "/srv/data",
    async write(name, text) {
      if (name.startsWith("/")) host.volumes.setPath(name, text);
      else if (host.volumes.has(name)) host.volumes.write(name, text);
      else host.volumes.create(name, true, text);
    },
    read: async (name) => host.volumes.paths.get(name) ?? host.volumes.get(name)?.data,
    fill: async (name, bytes) => sim.sizes.set(name, bytes),
  };
}

dataConformance("simulated", test.serial, (_t, body) => {
  const sim = new Simulation(1);
  return sim.finish(body(hostOf(sim, "a"), hostOf(sim, "b")));
});

test.serial("simulated pools: damage in a base stays in the next snapshot", (t) => {
  const home: SimSnapshots = { snapshots: new Map() };
  const standby: SimSnapshots = { snapshots: new Map() };
  addSnapshot(home, "1-1", { db: "one;" }, "a");
  addSnapshot(home, "2-2", { db: "one;two;" }, "b");
  addSnapshot(standby, "1-1", { db: "BAD" }, "a");

  receiveSnapshot(standby, "2-2", streamOf(home, "2-2", "1-1"));

  t.deepEqual(standby.snapshots.get("2-2"), { db: "BAD?two;" });
});

test.serial("sizes: versions and replaced data add only their differences to a pool", (t) => {
  const sizes = new Sizes();
  sizes.set("db", 1_000, 10);

  t.is(
    sizes.ofVersions([
      { db: "ab", "db.replaced-12345678": "abcd" },
      { db: "a", other: "a" },
    ]),
    1_030,
  );
});
