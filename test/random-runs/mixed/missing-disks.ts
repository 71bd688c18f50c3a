import { recordedIdentity } from "../../../src/manager/volumes/core/identity.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import type { Feature } from "./feature.ts";

/** The database's home reboots with a new, empty volume. `ConfirmedWrites` fails if a task starts on it. */
export const MISSING_DISKS: Feature = {
  name: "missing disks",
  share: 0.3,
  async midway({ cluster, run, writes }) {
    const home = cluster.leader && cluster.view((tx) => VOLUME_HOMES.get(tx, "db"));
    const machine = cluster.members.find((each) => cluster.nodeIdOf(each) === home?.nodeId);
    const original = machine?.engine.volumes.get("db");
    if (!machine || !original || recordedIdentity(home) === "") return;
    machine.losePower();
    writes.unmounted.add(original.data);
    machine.engine.volumes.change("db", { identity: "other/0", data: "" });
    machine.start();
    await cluster.sim.advance(15_000);
    // A move that had already read the data may have marked the copy since.
    const { identity = "", data } = original;
    machine.engine.volumes.change("db", { identity, data });
    writes.unmounted.clear();
    run.count("missing disks: reboots");
  },
};
