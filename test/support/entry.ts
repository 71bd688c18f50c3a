import { IMAGES } from "../../src/manager/images/image-records.ts";
import type { WriteTx } from "../../src/manager/store/store.ts";
import {
  makeAnnotations,
  makeContainerSpec,
  makeServiceSpec,
  makeStoredImage,
  makeTaskSpec,
  type ServiceSpec,
  type Task,
} from "../../src/model/generated/types.ts";
import { imageKey, storeReference } from "../../src/model/images/reference.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import type { SimCluster } from "../simulator/cluster.ts";

const IMAGE = { name: "dns", tag: "latest", digest: `sha256:${"d".repeat(64)}` };

/** A job that runs for 1 s on a simulated engine. It needs `storeEntryImage`. */
export const ENTRY_JOB: ServiceSpec = makeServiceSpec({
  annotations: makeAnnotations({ name: "dns", labels: { [LABELS.runOn.key]: "entry" } }),
  task: makeTaskSpec({
    container: makeContainerSpec({ image: storeReference(IMAGE), command: ["sleep", "1000"] }),
  }),
  replicatedJob: { maxConcurrent: 1, totalCompletions: 1 },
});

/** Records the image without files, because simulated engines do not pull it. */
export function storeEntryImage(tx: WriteTx): void {
  const { name, digest, tag } = IMAGE;
  IMAGES.put(tx, imageKey(IMAGE), makeStoredImage({ name, digest, tags: [tag] }));
}

export function entryVariableOf({ spec }: Task): string | undefined {
  return spec.container?.env.find((each) => each.startsWith("SKEIN_ENTRY="))?.split("=")[1];
}

/** Simulated hosts have names instead of addresses. */
export function publicAddressOf({ machines }: SimCluster, name: string): string {
  return `203.0.113.${machines.findIndex((each) => each.name === name) + 1}`;
}

/** Models a DNS record. Each container of the job writes it when it starts, even on a node that is cut off. */
export function dnsRecordOf(cluster: SimCluster): { readonly writes: readonly string[] } {
  const writes: string[] = [];
  for (const { engine } of cluster.machines) {
    const check = engine.onStart;
    engine.onStart = (task) => {
      check(task);
      if (task.serviceAnnotations.name !== ENTRY_JOB.annotations.name) return;
      const addresses = entryVariableOf(task) ?? "";
      if (addresses === "") cluster.sim.fail(new Error(`Task ${task.id} has no entry addresses`));
      writes.push(addresses);
    };
  }
  return { writes };
}
