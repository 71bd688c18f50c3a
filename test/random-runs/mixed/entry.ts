import { must } from "../../../src/base/assert.ts";
import { readEntryStatus } from "../../../src/manager/control-api/services/entry.ts";
import { ENTRY_LISTS } from "../../../src/manager/replicated-store/records/entry-records.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { ENTRY_JOB, dnsRecordOf, publicAddressOf, storeEntryImage } from "../../support/entry.ts";
import type { Feature } from "./feature.ts";
import { labelled, type Scene } from "./scene.ts";

const records = new WeakMap<Scene, ReturnType<typeof dnsRecordOf>>();

export const ENTRY: Feature = {
  name: "entry",
  share: 0.3,
  async setUp(scene) {
    const { cluster } = scene;
    records.set(scene, dnsRecordOf(cluster));
    await labelNodes(scene);
    await scene
      .view(() => cluster.leader && cluster.managerOf(cluster.leader))
      .store.update(storeEntryImage);
    // A converged job has no tasks of earlier runs.
    const spec = labelled({ [LABELS.scheduleHistory.key]: "1" })(ENTRY_JOB);
    scene.specs.set(spec.annotations.name, spec);
  },
  commands: [
    {
      name: "leave the entry list",
      weight: 1,
      keepsReplicas: true,
      run: async ({ operator }, prng) =>
        operator.alterNode(
          prng.pick(await operator.nodeIds()),
          labelled({ [LABELS.entry.key]: "off" }),
        ),
    },
  ],
  effects: { lists: (change) => ENTRY_LISTS.isChangedBy(change) },
  repair: labelNodes,
  finalProblem(scene) {
    const { addresses, nodes, jobs } = scene.view((tx) => readEntryStatus(tx, 0));
    const missing = nodes.find(({ isListed, reason }) => !isListed || reason !== "");
    if (missing) return `${missing.hostname} is not on the entry list: ${missing.reason}`;
    if (jobs[0]?.isApplied !== true) return `the entry job is behind: ${jobs[0]?.detail}`;
    const record = must(records.get(scene), "it was set up").writes.at(-1);
    return record === addresses.join(" ")
      ? undefined
      : `DNS has ${record}, not ${addresses.join()}`;
  },
};

async function labelNodes(scene: Scene): Promise<void> {
  for (const { id, description } of scene.view((tx) => tx.nodes.all())) {
    const address = publicAddressOf(scene.cluster, description?.hostname ?? "");
    await scene.operator.alterNode(id, labelled({ [LABELS.entry.key]: address }));
  }
}
