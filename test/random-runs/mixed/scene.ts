import { must } from "../../../src/base/assert.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import {
  makeExplainRequest,
  makeUpdateClusterRequest,
  makeUpdateServiceRequest,
  type ContainerSpec,
  type Service,
  type ServiceSpec,
  type Task,
  type UpdateServiceRequest,
} from "../../../src/model/generated/types.ts";
import type { Backup } from "../../../src/node/state-backup/read-backup.ts";
import { ControlService, ExplanationsService } from "../../../src/wire/generated/services.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { DiskImage } from "../../simulator/disk-image.ts";
import type { Operator } from "../../simulator/operator.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import type { SimRun } from "../run.ts";
import { AddressChecker } from "./addresses.ts";
import { ConfirmedWrites } from "./confirmed-writes.ts";

export type SpecChange = (spec: ServiceSpec) => ServiceSpec;
type Labels = Readonly<Record<string, string>>;

/** The services that all features share: `web` has replicas, and `db` has a volume of that name. */
export const SERVICES = ["web", "db"];

/** The state of one run. Its commands bypass the operator's history, which knows no rollbacks. */
export class Scene {
  readonly cluster: SimCluster;
  readonly operator: Operator;
  readonly run: SimRun;
  readonly addresses: AddressChecker;
  readonly writes: ConfirmedWrites;
  /** The images to which disks may return. */
  readonly images: DiskImage[] = [];
  /** The services to create, by name. */
  readonly specs = new Map<string, ServiceSpec>();
  /** CPUs that the tasks of a service use together. */
  load = 2;
  backup: Backup | undefined;
  isRestored = false;
  /** The disks of all members, from just before the managers were lost. */
  oldCluster: readonly DiskImage[] = [];
  /** The lost managers that have joined the restored cluster. */
  readonly rejoined: SimMachine[] = [];
  #serial = 0;

  constructor(cluster: SimCluster, run: SimRun) {
    this.cluster = cluster;
    this.operator = cluster.operator;
    this.run = run;
    this.addresses = new AddressChecker(cluster, run);
    this.writes = new ConfirmedWrites(cluster);
  }

  /** Returns a name that has not been used. */
  unique(prefix: string): string {
    return `${prefix}${++this.#serial}`;
  }

  /** Changes a service before its creation. */
  configure(name: string, change: SpecChange): void {
    this.specs.set(name, change(must(this.specs.get(name), `No service ${name}`)));
  }

  /** Reads the leader's store. Without a leader, it fails as a command does. */
  view<T>(query: (tx: ReadTx) => T | undefined): T {
    const result = this.cluster.leader && this.cluster.view(query);
    if (result === undefined) throw new OperationalError("unavailable", "No leader or no object");
    return result;
  }

  service(name: string): Service {
    return this.view((tx) => tx.services.byName(name));
  }

  /** Returns the tasks whose containers run, according to the engines. */
  running(name: string): readonly Task[] {
    return this.cluster.machines
      .flatMap(({ engine }) => engine.running.map(({ task }) => task))
      .filter((task) => task.serviceAnnotations.name === name);
  }

  /** Advances the time until `explain` answers or fails. */
  explain(name: string): Promise<string> {
    const request = makeExplainRequest({ serviceId: this.service(name).id });
    return this.cluster.sim.finish(
      this.operator
        .call(ExplanationsService.Explain, request)
        .then(({ sentences }) => sentences.join(" "), String),
    );
  }

  async update(
    name: string,
    change: SpecChange,
    options: Partial<UpdateServiceRequest> = {},
  ): Promise<void> {
    const { id, meta, spec } = this.service(name);
    const request = { ...options, serviceId: id, serviceVersion: meta.version, spec: change(spec) };
    await this.operator.call(ControlService.UpdateService, makeUpdateServiceRequest(request));
  }

  async labelCluster(labels: Labels): Promise<void> {
    const { id, meta, spec } = this.view((tx) => tx.clusters.all()[0]);
    const request = { clusterId: id, clusterVersion: meta.version, spec: labelled(labels)(spec) };
    await this.operator.call(ControlService.UpdateCluster, makeUpdateClusterRequest(request));
  }
}

export function labelled(labels: Labels) {
  return <Spec extends Pick<ServiceSpec, "annotations">>(spec: Spec): Spec => ({
    ...spec,
    annotations: { ...spec.annotations, labels: { ...spec.annotations.labels, ...labels } },
  });
}

export function withContainer(fields: Partial<ContainerSpec>): SpecChange {
  return (spec) => {
    const container = { ...must(spec.task.container, "no container"), ...fields };
    return { ...spec, task: { ...spec.task, container } };
  };
}
