import {
  makeAnnotations,
  makeContainerSpec,
  makeDriver,
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkSpec,
  makeOverlayChange,
  makeOverlayEndpoint,
  makeOverlayNetwork,
  makeOverlayPeer,
  makeTask,
  makeTaskSpec,
} from "../../src/model/generated/types.ts";
import type { OverlayChange, OverlayEndpoint, Task } from "../../src/model/generated/types.ts";
import { taskName } from "../../src/model/task/task-name.ts";
import { durationOf } from "../../src/model/time.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import { DockerEngine } from "../../src/worker/engine/docker/docker.ts";
import { HostKernel } from "../../src/worker/network/kernel/host-kernel.ts";
import { NodeNetworks } from "../../src/worker/network/sync/node-networks.ts";
import { IMAGE } from "./rig/engine-image.ts";
import type { Host } from "./rig/host.ts";
import type { Rig } from "./rig/rig.ts";
import { attempt, until } from "./rig/shell.ts";

const NEVER = new AbortController().signal;
const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };

/** A network with fixed addresses: node N has .N, tasks start at .11, services at .101. */
export interface TestNetwork {
  readonly id: string;
  readonly index: number;
  readonly ingress?: boolean;
  readonly internal?: boolean;
  readonly encrypted?: boolean;
}

type Rewrite = (argv: readonly string[]) => readonly string[];

/** A worker's engine and networks on one host. The test supplies the manager's updates. */
export class OverlayWorker {
  readonly host: Host;
  readonly nodeId: string;
  readonly engine: DockerEngine;
  networks: NodeNetworks;
  /** Local address of the tunnels. */
  address: string;
  #controller = new AbortController();
  #running: Promise<void>;

  constructor(host: Host) {
    this.host = host;
    this.address = host.address;
    this.nodeId = `node${host.name}`;
    this.engine = new DockerEngine({
      socketPath: host.socketPath,
      owner: this.nodeId,
      memoryDirectory: `/dev/shm/skein-overlay-${process.pid}-${host.name}`,
      clock: realClock,
      log: silent,
      onStarted: (id, signal) => this.networks.started(id, signal),
    });
    [this.networks, this.#running] = this.#startSync((argv) => argv);
  }

  /** Restarts the sync like a new daemon. `rewrite` may replace the programs that it runs. */
  async restartSync(rewrite: Rewrite = (argv) => argv): Promise<void> {
    await this.stopSync();
    this.#controller = new AbortController();
    [this.networks, this.#running] = this.#startSync(rewrite);
  }

  #startSync(rewrite: Rewrite): [NodeNetworks, Promise<void>] {
    const { host } = this;
    const networks = new NodeNetworks({
      hasIpv6: () => false,
      // Runs programs in the host's namespaces. The PID namespace is shared, so PIDs stay valid.
      kernel: new HostKernel(async (argv, input) =>
        attempt(await host.inside(rewrite(argv)), { input }),
      ),
      engine: this.engine.networks,
      clock: realClock,
      entropy: realEntropy,
      log: silent,
      nodeId: this.nodeId,
      nodeAddress: () => this.address,
      onNetworks: async () => new Map(),
    });
    return [networks, networks.run(this.#controller.signal)];
  }

  async run(task: Task): Promise<void> {
    await this.networks.ready(
      task.networks.map(({ network }) => network?.id ?? ""),
      NEVER,
    );
    await this.engine.prepare(task, NEVER);
    await this.engine.start(task, NEVER);
  }

  async stopSync(): Promise<void> {
    this.#controller.abort();
    await this.#running;
  }

  async stop(): Promise<void> {
    await this.stopSync();
    await this.engine.close();
  }
}

export class OverlayCluster {
  readonly workers: readonly OverlayWorker[];
  readonly #nets: readonly TestNetwork[];
  readonly #keys = new Map<OverlayWorker, string>();
  readonly #endpoints = new Map<string, OverlayEndpoint>();
  #version = 0;
  #services: OverlayChange["services"] = [];
  #taskCount = 0;

  constructor(rig: Rig, nets: readonly TestNetwork[]) {
    this.workers = rig.hosts.map((host) => new OverlayWorker(host));
    this.#nets = nets;
  }

  /** Sends the full state to every worker and waits until all have applied it. */
  async broadcast(): Promise<void> {
    const version = ++this.#version;
    for (const worker of this.workers) {
      const encryption = await worker.networks.encryption(NEVER);
      this.#keys.set(worker, "publicKey" in encryption ? encryption.publicKey : encryption.lack);
    }
    await Promise.all(
      this.workers.map(async (worker) => {
        await worker.networks.accept(this.#stateFor(worker, version), NEVER);
        await until(
          `${worker.host.name} has applied version ${version}`,
          () =>
            worker.networks.applied?.version === version &&
            Object.keys(worker.networks.applied.failed).length === 0,
          { withinMs: 60_000 },
        ).catch((error: unknown) => {
          throw new Error(`applied: ${JSON.stringify(worker.networks.applied)}`, { cause: error });
        });
      }),
    );
  }

  /** Starts a task and registers it as a serving endpoint on `nets`. */
  async runTask(
    worker: OverlayWorker,
    service: string,
    nets: readonly TestNetwork[],
    args: string[],
  ): Promise<Task> {
    const number = ++this.#taskCount;
    const id = `task${number}`;
    const addressOn = ({ index }: TestNetwork): string => `10.99.${index}.${10 + number}/24`;
    const task = makeTask({
      id,
      slot: number,
      serviceId: service,
      nodeId: worker.nodeId,
      serviceAnnotations: makeAnnotations({ name: service }),
      spec: makeTaskSpec({
        container: makeContainerSpec({ image: IMAGE, args, stopGracePeriod: durationOf(0) }),
      }),
      networks: nets.map((net) =>
        makeNetworkAttachment({
          network: makeNetwork({
            id: net.id,
            spec: makeNetworkSpec({
              driverConfig: makeDriver({ name: "overlay" }),
              ingress: net.ingress ?? false,
            }),
          }),
          addresses: [addressOn(net)],
        }),
      ),
    });
    await worker.run(task);
    for (const net of nets) {
      this.#endpoints.set(
        `${net.id}/${id}`,
        makeOverlayEndpoint({
          networkId: net.id,
          taskId: id,
          taskName: taskName(task),
          serviceId: service,
          nodeId: worker.nodeId,
          nodeAddress: worker.address,
          addresses: [addressOn(net)],
          serving: true,
        }),
      );
    }
    return task;
  }

  publish(services: OverlayChange["services"]): void {
    this.#services = services;
  }

  withdraw(task: Task): void {
    for (const key of this.#endpoints.keys())
      if (key.endsWith(`/${task.id}`)) this.#endpoints.delete(key);
  }

  forgetAll(): void {
    this.#endpoints.clear();
    this.#services = [];
  }

  #stateFor(worker: OverlayWorker, version: number): OverlayChange {
    const others = this.workers.filter((each) => each !== worker);
    const gatewayOf = ({ index }: TestNetwork, { host }: OverlayWorker): string =>
      `10.99.${index}.${host.name.slice(1)}`;
    return makeOverlayChange({
      version,
      complete: true,
      networks: this.#nets.map((net) =>
        makeOverlayNetwork({
          id: net.id,
          name: net.id.slice(3),
          vxlanId: 5000 + net.index,
          subnets: [`10.99.${net.index}.0/24`],
          gateways: [gatewayOf(net, worker)],
          ingress: net.ingress ?? false,
          internal: net.internal ?? false,
          encrypted: net.encrypted ?? false,
        }),
      ),
      peers: this.#nets.flatMap((net) =>
        others.map((other) =>
          makeOverlayPeer({
            networkId: net.id,
            nodeId: other.nodeId,
            nodeAddress: other.address,
            gateways: [gatewayOf(net, other)],
            publicKey: net.encrypted === true ? (this.#keys.get(other) ?? "") : "",
          }),
        ),
      ),
      endpoints: [...this.#endpoints.values()],
      services: this.#services,
    });
  }
}
