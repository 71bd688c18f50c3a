import { readEntryStatus } from "../../../../src/manager/control-api/services/entry.ts";
import {
  makeAnnotations,
  makeEngineDescription,
  makeGlobalService,
  type EntryStatus,
  type Node,
  type NodeSpec,
  type ServiceSpec,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../../src/model/node/features.ts";
import { PROXY_NAME } from "../../../../src/model/proxy/proxy-service.ts";
import { labelled } from "../../../random-runs/mixed/scene.ts";
import { node } from "../../../support/build.ts";
import { ENTRY_JOB, storeEntryImage } from "../../../support/entry.ts";
import { webService } from "../../support/cluster.ts";
import { JobScene } from "../../support/job-scene.ts";

export const [A, B, C] = ["203.0.113.1", "203.0.113.2", "203.0.113.3"] as const;

/** Three nodes with the addresses A, B and C, and the entry job. */
export class EntryScene extends JobScene {
  static async up(): Promise<EntryScene> {
    const scene = new EntryScene();
    await scene.sim.finish(scene.store.update((tx) => tx.create("node", node("n3"))));
    for (const [index, address] of [A, B, C].entries()) {
      await scene.setNode(`n${index + 1}`, withFeatures);
      await scene.change(`n${index + 1}`, labelled({ [LABELS.entry.key]: address }));
    }
    await scene.sim.finish(scene.store.update(storeEntryImage));
    return scene;
  }

  async deploy(fields: Partial<ServiceSpec> = {}): Promise<this> {
    await this.create({}, { ...ENTRY_JOB, ...fields });
    await this.sim.advance(2000);
    return this;
  }

  async change(id: string, change: (spec: NodeSpec) => NodeSpec): Promise<void> {
    await this.setNode(id, (each) => ({ ...each, spec: change(each.spec) }));
    await this.sim.advance(2000);
  }

  async enableProxy(): Promise<void> {
    const annotations = makeAnnotations({
      name: PROXY_NAME,
      labels: { [LABELS.proxyManaged.key]: "true" },
    });
    this.agents.exitState = ({ serviceId }) => (serviceId === "proxy" ? undefined : this.exit);
    const spec = { annotations, replicated: undefined, global: makeGlobalService() };
    await this.createService(webService(0, { id: "proxy", spec }));
  }

  /** Returns the addresses of each run so far, such as `1 2 3, 2 3`. */
  inputs(): string {
    return this.starts
      .map(({ entry }) => entry?.addresses.join(" ").replaceAll("203.0.113.", ""))
      .join(", ");
  }

  status(): EntryStatus {
    return this.store.view((tx) => readEntryStatus(tx, this.process.clock.wallMs()));
  }

  waitOf(id: string): string | undefined {
    return this.status().nodes.find(({ nodeId }) => nodeId === id)?.wait;
  }
}

function withFeatures(each: Node): Node {
  const engine = makeEngineDescription({ labels: featureLabels(RELEASE_FEATURES) });
  return { ...each, description: { ...each.description!, engine } };
}
