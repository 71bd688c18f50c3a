import { must } from "../../../src/base/assert.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import type { KeepJob } from "../../../src/features/images/core/keep-jobs.ts";
import type { Capture } from "../../../src/features/images/node/keep/keeper.ts";
import { imageRisks } from "../../../src/manager/board/risks/image-risks.ts";
import type { RiskView } from "../../../src/manager/board/risks/risk-view.ts";
import { keptView } from "../../../src/manager/replicated-store/records/kept-images.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import {
  makeEntryStatus,
  makePlacement,
  makeServiceImage,
  makeUpdateClusterRequest,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { askManagers } from "../../../src/node/images/ask-managers.ts";
import type { Channel, UnaryMethod } from "../../../src/system/rpc.ts";
import { writeBlob } from "../../../src/system/storage/blob-files.ts";
import {
  ControlService,
  ImageCopiesService,
  KeptImagesService,
} from "../../../src/wire/generated/services.ts";
import { digestOf } from "../../simulator/blobs.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { replicatedSpec } from "../../simulator/operator.ts";
import { ImageScene, imageOf } from "./scene.ts";

const NEVER = new AbortController().signal;

export function pinned(name: string): string {
  return `registry.test/${name}:1@${digestOf(new TextEncoder().encode(name))}`;
}

/** A service of the project with which its name begins. */
export function projectSpec(
  name: string,
  image: string,
  host = "w1",
  registryAuth = "",
): ServiceSpec {
  const [stack = "", key = ""] = name.split("_");
  const spec = replicatedSpec(name, 1, { image, pullOptions: { registryAuth } });
  const labels = { [STACK_LABEL]: stack, [LABELS.composeService.key]: key };
  const placement = makePlacement({ constraints: [`node.hostname==${host}`] });
  return {
    ...spec,
    annotations: { ...spec.annotations, labels },
    task: { ...spec.task, placement },
  };
}

/** Managers that keep images. The test takes the place of engines and registries. A copy has 8,000 bytes. */
export class KeptScene {
  readonly images: ImageScene;
  readonly cluster: SimCluster;
  readonly attempts: { readonly host: string; readonly job: KeepJob }[] = [];
  isRefused: (job: KeepJob, host: string) => boolean = () => false;

  private constructor(images: ImageScene) {
    this.images = images;
    this.cluster = images.cluster;
  }

  static async up(managers = 3): Promise<KeptScene> {
    const scene = new KeptScene(await ImageScene.up({ managers, workers: 2 }));
    for (const machine of scene.cluster.machines)
      void scene.cluster.managerOf(machine)?.images.keep(scene.#capture(machine.name), NEVER);
    return scene;
  }

  async deploy(spec: ServiceSpec): Promise<void> {
    await this.images.do(this.cluster.operator.declare(spec));
    await this.cluster.sim.advance(3000);
  }

  setLimit(text: string): Promise<void> {
    const { id, meta, spec } = this.cluster.view((tx) => tx.clusters.all()[0]!);
    const labels = { ...spec.annotations.labels, [LABELS.keepImages.key]: text };
    const request = makeUpdateClusterRequest({
      clusterId: id,
      clusterVersion: meta.version,
      spec: { ...spec, annotations: { ...spec.annotations, labels } },
    });
    return this.images.do(this.cluster.operator.call(ControlService.UpdateCluster, request));
  }

  /** Returns "SERVICES: HOLDERS" for each copy. */
  async list(): Promise<readonly string[]> {
    const { sim, operator } = this.cluster;
    const { images } = await sim.finish(operator.call(KeptImagesService.List, {}));
    return images.map(({ services, holders }) => `${services.join()}: ${holders.join()}`).sort();
  }

  ask<Request, Response>(
    host: string,
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const machine = this.cluster.machine(host);
    const member = must(this.cluster.memberOf(machine), `${host} is down`);
    const call = (channel: Channel, signal: AbortSignal) =>
      channel.unary(method, request, { signal });
    return this.cluster.sim.finish(askManagers(machine.process!.clock, member, call, NEVER));
  }

  idOf(service: string): string {
    return this.cluster.view((tx) => tx.services.byName(service)!.id);
  }

  async finds(host: string, serviceId: string, image: string): Promise<boolean> {
    const request = makeServiceImage({ serviceId, image });
    return (await this.ask(host, ImageCopiesService.Find, request)).copy !== "";
  }

  risks(): string {
    const leader = must(this.cluster.leader, "there is no leader");
    const { members } = this.cluster.managerOf(leader)!.status();
    return this.cluster.view((tx) => {
      const view: RiskView = {
        tx,
        kept: keptView(tx),
        volumes: volumeView(tx),
        managers: members.map((each) => ({ ...each, isLeader: each.leader, isReachable: true })),
        nowMs: leader.process!.clock.wallMs(),
        entry: makeEntryStatus(),
        backups: undefined,
        measuredBytes: () => undefined,
      };
      return imageRisks(view)
        .map(({ key, detail }) => `${key} ${detail}`)
        .join("\n");
    });
  }

  #capture(host: string): Capture {
    return async (job, { files, pin }) => {
      this.attempts.push({ host, job });
      if (this.isRefused(job, host)) throw new OperationalError("unknown", "access\u001bdenied");
      const { record, blobs } = imageOf("any", job.id.source);
      for (const bytes of blobs)
        if ((await pin.add(digestOf(bytes))) === undefined)
          await writeBlob(files, digestOf(bytes), [bytes]);
      return { copy: { ...record, tags: [] }, imageId: "" };
    };
  }
}
