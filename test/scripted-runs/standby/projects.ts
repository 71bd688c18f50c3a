import { poolOn } from "../../../src/manager/volumes/core/standby.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import {
  makeLockProjectRequest,
  makePendingChange,
  makePoolNeeds,
  makeProjectState,
  makeUpdateProjectRequest,
  type PoolNeeds,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { ProjectsService } from "../../../src/wire/generated/services.ts";
import type { VolumeScene } from "../../features/volumes/scene.ts";
import { mounting } from "../../support/volumes.ts";

export const AUTO = { [LABELS.standby.key]: "auto" };

/** Returns the service PROJECT_KEY, with a volume of the same name. */
export function member(
  name: string,
  settings: Readonly<Record<string, string>> = AUTO,
  constraints: readonly string[] = [],
  volume = name,
): ServiceSpec {
  const [project = "", key = ""] = name.split("_");
  const labels = { ...settings, [STACK_LABEL]: project, [LABELS.composeService.key]: key };
  return mounting(name, [volume], { labels, constraints });
}

/** Creates or updates the services at the same time. */
export async function deploy(scene: VolumeScene, ...specs: readonly ServiceSpec[]): Promise<void> {
  const { cluster } = scene;
  const apply = (spec: ServiceSpec): Promise<unknown> =>
    cluster.view((tx) => tx.services.byName(spec.annotations.name))
      ? cluster.operator.alter(spec.annotations.name, () => spec)
      : cluster.operator.declare(spec);
  await scene.do(() => Promise.all(specs.map(apply)));
  await scene.cluster.sim.advance(8_000);
}

/** Begins a deployment of the project "shop", as `up` does. */
export function announce(
  scene: VolumeScene,
  service: string,
  needs: Partial<PoolNeeds>,
): Promise<void> {
  const [{ operator }, lock] = [scene.cluster, { name: "shop", lockId: "lock" }];
  const pool = makePoolNeeds({ mode: "auto", volumes: [`shop_${service}`], ...needs });
  const state = makeProjectState({ pending: [makePendingChange({ service, pool })] });
  return scene.do(async () => {
    await operator.call(
      ProjectsService.Lock,
      makeLockProjectRequest({ ...lock, command: "up", author: "anna" }),
    );
    await operator.call(ProjectsService.Update, makeUpdateProjectRequest({ ...lock, state }));
  });
}

/** Returns the volumes of the standby's copy. */
export async function copiedWith(scene: VolumeScene, name: string): Promise<readonly string[]> {
  return (await scene.volume(name))?.standby?.volumes ?? [];
}

export function poolOf({ cluster }: VolumeScene, name: string): string {
  return cluster.view((tx) =>
    poolOn(volumeView(tx), volumeView(tx).homes.get(name)?.nodeId ?? "", name),
  );
}

/** Collects the service name of each container that starts from now on. */
export function watchStarts({ cluster }: VolumeScene): string[] {
  const names: string[] = [];
  for (const { engine } of cluster.machines) {
    const { onStart } = engine;
    engine.onStart = (task) => {
      onStart(task);
      names.push(task.serviceAnnotations.name);
    };
  }
  return names;
}
