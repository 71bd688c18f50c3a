import { must } from "../../../src/base/assert.ts";
import { messageOf } from "../../../src/base/errors.ts";
import {
  makeCopyVolumeRequest,
  type CopyVolumeRequest,
  NodeSpec_Availability,
  makeExplainRequest,
  makeListClustersRequest,
  makeUpdateClusterRequest,
  makeVolumeChunk,
  makeImportVolumeRequest,
  type Task,
  type VolumeSummary,
} from "../../../src/model/generated/types.ts";
import {
  ControlService,
  ExplanationsService,
  VolumesService,
} from "../../../src/wire/generated/services.ts";
import { isWanted } from "../../simulator/checkers/tasks.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import type { EngineOptions } from "../../simulator/engine-options.ts";
import type { SimVolumes } from "../../simulator/volumes.ts";
import { mounting } from "../../support/volumes.ts";

/** Longer than the default patience and a restart delay. */
const SETTLE_MS = 45_000;
const CHANGE_MS = 8_000;

/** A simulated cluster of the manager m1 and the workers w1 to w3. Only workers get tasks. */
export class VolumeScene {
  readonly cluster: SimCluster;

  constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  static async up(
    managers = 1,
    engine: Partial<EngineOptions> = {},
    keepsHistory = false,
  ): Promise<VolumeScene> {
    const scene = new VolumeScene(
      await SimCluster.boot(1, { managers, workers: 3, engine, keepsHistory }),
    );
    for (let at = 1; at <= managers; at++)
      await scene.setAvailability(`m${at}`, NodeSpec_Availability.PAUSE);
    return scene;
  }

  /** Runs the change, and waits until all its effects are visible. */
  async do(change: () => Promise<unknown>): Promise<void> {
    await this.cluster.sim.finish(change());
    await this.cluster.sim.advance(CHANGE_MS);
  }

  create(...spec: Parameters<typeof mounting>): Promise<void> {
    return this.do(() => this.cluster.operator.declare(mounting(...spec)));
  }

  restart(service: string): Promise<void> {
    return this.do(() => this.cluster.operator.renew(service));
  }

  remove(service: string): Promise<void> {
    return this.do(() => this.cluster.operator.remove(service));
  }

  setLabels(service: string, labels: Readonly<Record<string, string>>): Promise<void> {
    const { operator } = this.cluster;
    return this.do(() =>
      operator.alter(service, (spec) => ({
        ...spec,
        annotations: { ...spec.annotations, labels },
      })),
    );
  }

  setClusterLabels(labels: Readonly<Record<string, string>>): Promise<void> {
    const { operator } = this.cluster;
    return this.do(async () => {
      const { clusters } = await operator.call(
        ControlService.ListClusters,
        makeListClustersRequest(),
      );
      const { id, meta, spec } = must(clusters[0], "no cluster");
      const changed = { ...spec, annotations: { ...spec.annotations, labels } };
      const request = { clusterId: id, clusterVersion: meta.version, spec: changed };
      await operator.call(ControlService.UpdateCluster, makeUpdateClusterRequest(request));
    });
  }

  setAvailability(host: string, availability: NodeSpec_Availability): Promise<void> {
    return this.do(() => this.cluster.operator.setAvailability(this.idOf(host), availability));
  }

  /** Without `host`, forgets the volume. */
  setHome(name: string, host?: string): Promise<void> {
    const nodeId = host === undefined ? "" : this.idOf(host);
    return this.do(() => this.cluster.operator.call(VolumesService.SetHome, { name, nodeId }));
  }

  /** Returns the error of the move, or "". `onStep` runs once for each step. */
  async move(
    name: string,
    host: string | undefined,
    {
      replace = false,
      join = false,
      limitMs = 120_000,
      onStep = (_step: string): void => undefined,
    } = {},
  ): Promise<string> {
    const request = {
      name,
      nodeId: host === undefined ? "" : this.idOf(host),
      replace,
      join,
      stopAtWarning: false,
    };
    const seen = new Set<string>();
    const read = this.cluster.operator.read(VolumesService.Move, request, limitMs, (each) => {
      const step = each.isLive ? `${each.step} live` : each.step;
      if (!seen.has(step)) onStep(step);
      seen.add(step);
    });
    return this.#errorOf(read);
  }

  /** Returns the error of the copy, or its last step. */
  async copy(
    fields: Partial<CopyVolumeRequest>,
    onStep = (_step: string): void => undefined,
  ): Promise<string> {
    let last = "";
    const request = makeCopyVolumeRequest(fields);
    const read = this.cluster.operator.read(VolumesService.Copy, request, 120_000, ({ step }) => {
      if (step !== last) onStep(step);
      last = step;
    });
    return (await this.#errorOf(read)) || last;
  }

  /** Returns the error of `--move-volumes`, or "". `onStep` runs whenever the step changes. */
  drain(
    host: string,
    { limitMs = 120_000, onStep = (_step: string): void => undefined } = {},
  ): Promise<string> {
    const request = { nodeId: this.idOf(host) };
    let last = "";
    const read = this.cluster.operator.read(VolumesService.Drain, request, limitMs, (each) => {
      const step = each.isLive ? `${each.step} live` : each.step;
      if (step !== last) onStep(step);
      last = step;
    });
    return this.#errorOf(read);
  }

  /** Returns the error of `volume import`, or "". */
  importVolume(name: string, data: string): Promise<string> {
    const chunks = [{ data: Buffer.from(data) }, { isEnd: true }].map((each) => ({
      chunk: makeVolumeChunk(each),
    }));
    const messages = [{ name }, ...chunks].map((each) => makeImportVolumeRequest(each));
    return this.#errorOf(this.cluster.operator.write(VolumesService.Import, messages));
  }

  labelNode(host: string, labels: Readonly<Record<string, string>>): Promise<void> {
    return this.do(() =>
      this.cluster.operator.alterNode(this.idOf(host), (spec) => ({
        ...spec,
        annotations: { ...spec.annotations, labels },
      })),
    );
  }

  labelsOf(host: string): Readonly<Record<string, string>> {
    return { ...this.cluster.view((tx) => tx.nodes.get(this.idOf(host))?.spec.annotations.labels) };
  }

  /** Returns the error of `volume rm`, or "". */
  removeVolume(name: string, { host = "", onlySuperseded = false } = {}): Promise<string> {
    const request = { name, nodeId: host && this.idOf(host), onlySuperseded, keepsData: false };
    return this.#errorOf(this.cluster.operator.call(VolumesService.Remove, request));
  }

  async #errorOf(command: Promise<unknown>): Promise<string> {
    const { sim } = this.cluster;
    let error: string | undefined;
    command.then(
      () => (error = ""),
      (cause: unknown) => (error = messageOf(cause)),
    );
    await sim.runUntil(() => error !== undefined, 200_000);
    await sim.advance(CHANGE_MS);
    return must(error, "the command has ended");
  }

  volumesOn(host: string): SimVolumes {
    return this.cluster.machine(host).engine.volumes;
  }

  /** Creates a volume as `docker volume create` does. */
  addCopy(name: string, host: string, isPlain = true): Promise<void> {
    this.cluster.machine(host).engine.volumes.create(name, isPlain);
    return this.cluster.sim.advance(1000);
  }

  async lose(host: string): Promise<void> {
    this.cluster.machine(host).losePower();
    await this.cluster.sim.advance(SETTLE_MS);
  }

  async recover(host: string): Promise<void> {
    this.cluster.machine(host).start();
    await this.cluster.sim.advance(SETTLE_MS);
  }

  idOf(host: string): string {
    return this.cluster.nodeIdOf(this.cluster.machine(host));
  }

  /** Names the host of each running container, in slot order. */
  hostsOf(service: string): readonly string[] {
    return this.cluster.machines
      .flatMap(({ name, engine }) => engine.running.map(({ task }) => ({ name, task })))
      .filter(({ task }) => task.serviceAnnotations.name === service)
      .sort((left, right) => left.task.slot - right.task.slot)
      .map(({ name }) => name);
  }

  hostOf(service: string): string {
    return must(this.hostsOf(service)[0], `${service} does not run`);
  }

  hostsWith(volume: string): readonly string[] {
    return this.cluster.machines.flatMap(({ name, engine }) =>
      engine.volumes.has(volume) ? name : [],
    );
  }

  /** Returns the error of the service's pending task. */
  waitOf(service: string): string {
    const isPending = (task: Task): boolean =>
      task.serviceAnnotations.name === service && isWanted(task) && task.nodeId === "";
    return this.cluster.view((tx) => tx.tasks.all().find(isPending)?.status.err) ?? "";
  }

  async explain(service: string): Promise<string> {
    const { sim, operator } = this.cluster;
    const serviceId = this.cluster.view((tx) => tx.services.byName(service)?.id);
    const request = makeExplainRequest({ serviceId: must(serviceId, "no service") });
    return (await sim.finish(operator.call(ExplanationsService.Explain, request))).sentences.join(
      "\n",
    );
  }

  async volume(name: string): Promise<VolumeSummary | undefined> {
    const { sim, operator } = this.cluster;
    const { volumes } = await sim.finish(operator.call(VolumesService.List, {}));
    return volumes.find((each) => each.name === name);
  }
}
