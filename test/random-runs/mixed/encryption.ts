import type { ReadTx } from "../../../src/manager/store/store.ts";
import { TaskState } from "../../../src/model/generated/types.ts";
import { encryptsOverlays } from "../../../src/model/labels/encryption.ts";
import { isEncrypted } from "../../../src/model/overlay-options.ts";
import type { Feature } from "./feature.ts";

/** Names an overlay that, in the store or in a copy, does not follow the swarm's setting. */
export function differingOverlay(tx: ReadTx): string | undefined {
  const isOn = encryptsOverlays(tx.clusters.all()[0]) === true;
  const attachments = [
    ...tx.nodes.all().flatMap((node) => node.attachments),
    ...tx.tasks
      .all()
      .flatMap((task) => (task.status.state <= TaskState.RUNNING ? task.networks : [])),
  ];
  const found = [...tx.networks.all(), ...attachments.map(({ network }) => network)].find(
    ({ driverState }) => driverState?.name === "overlay" && isEncrypted(driverState) !== isOn,
  );
  return found && `the encryption of ${found.spec.annotations.name}`;
}

export const ENCRYPTION: Feature = {
  name: "encryption",
  share: 0.3,
  commands: [
    {
      name: "swarm update --encrypt",
      weight: 2,
      keepsReplicas: true,
      run: (scene, prng) =>
        scene.labelCluster({ "skein.encrypt": prng.pick(["true", "true", "false"]) }),
    },
  ],
  effects: { changes: ({ kind, action }) => kind === "network" && action === "update" },
  pending: differingOverlay,
};
