import { setMaxListeners } from "node:events";
import { mkdtempSync, rmSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { ExecutionContext } from "ava";
import {
  NodeRole,
  NodeSpec_Availability,
  makeKeyRotation,
  makeListClustersRequest,
  makeListNodesRequest,
  makeListTasksRequest,
  makeRemoveNodeRequest,
  makeUpdateClusterRequest,
  makeUpdateNodeRequest,
  type Cluster,
  type ClusterSpec,
  type JoinTokens,
  type KeyRotation,
  type Node,
  type NodeSpec,
  type Task,
} from "../../src/model/generated/types.ts";
import { messageOf } from "../../src/base/errors.ts";
import { Daemon } from "../../src/node/daemon.ts";
import { StateDirectory } from "../../src/node/state/state-directory.ts";
import type { NodeCredentials } from "../../src/rpc/credentials.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import type { Clock } from "../../src/system/clock.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import { realLog } from "../../src/system/real/log.ts";
import type { UnaryMethod } from "../../src/system/rpc.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { reserveHosts } from "../support/addresses.ts";
import { removeWithProcesses } from "../support/leftovers.ts";
import { MEMORY_ROOT } from "../support/platform.ts";

// As in skeind: many loops share one abort signal.
setMaxListeners(0);

export const never = new AbortController().signal;

/** Set TEST_LOG=info to see the daemons' logs. */
const LOG_LEVEL = process.env["TEST_LOG"] ?? "silent";

const addressOf = await reserveHosts([1, 2, 3, 4, 5], 4378);

/** Polls until `done` returns true. The 60 s timeout allows for a busy machine. */
export async function until(what: string, done: () => Promise<boolean> | boolean): Promise<void> {
  for (let attempt = 0; attempt < 3000; attempt++) {
    if (await Promise.resolve(done()).catch(() => false)) return;
    await realClock.sleep(20, never);
  }
  throw new Error(`Not within 60 s: ${what}`);
}

/** Retries a read-modify-write after a version conflict. */
async function retryOnConflict(work: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      await work();
      return;
    } catch (error) {
      if (messageOf(error) !== "update out of sequence") throw error;
    }
  }
}

/** An in-process daemon with a real disk, TLS and task processes. */
export class Machine {
  readonly name: string;
  readonly address: string;
  readonly path: string;
  readonly #clock: Clock;
  #running: { readonly daemon: Daemon; readonly directory: StateDirectory } | undefined;

  private constructor(number: number, path: string, clock: Clock) {
    this.#clock = clock;
    this.name = `m${number}`;
    this.address = addressOf(number);
    this.path = path;
  }

  /** Starts machines m1 to m<count> outside any cluster. They stop at teardown. */
  static async boot(
    t: ExecutionContext,
    count: number,
    clock = realClock,
  ): Promise<readonly Machine[]> {
    const machines = Array.from({ length: count }, (_, index) => {
      const path = mkdtempSync(join(tmpdir(), "skein-machine-"));
      return new Machine(index + 1, path, clock);
    });
    t.teardown(async () => {
      await Promise.all(machines.map((machine) => machine.stop()));
      for (const { path } of machines) removeWithProcesses(path);
      for (const machine of machines) rmSync(machine.#memoryPath, { recursive: true, force: true });
    });
    for (const machine of machines) await machine.start();
    return machines;
  }

  /** Secrets and configs need a tmpfs. */
  get #memoryPath(): string {
    return join(MEMORY_ROOT, `${basename(this.path)}.memory`);
  }

  get daemon(): Daemon {
    if (!this.#running) throw new Error(`${this.name} is not running`);
    return this.#running.daemon;
  }

  get nodeId(): string {
    return this.daemon.status().nodeId;
  }

  /** Node id at the time of the last `stop`. */
  lastNodeId = "";

  async start(log = realLog({ level: LOG_LEVEL }).child(this.name)): Promise<void> {
    const directory = await StateDirectory.open(this.path);
    const daemon = new Daemon({
      options: {
        stateDirectory: this.path,
        hosts: [],
        engine: "process",
        dockerSocket: "",
        hostname: this.name,
        labels: {},
        logLevel: LOG_LEVEL,
        memoryDirectory: this.#memoryPath,
        raft: { tickMs: 50, heartbeatTicks: 1, electionTicks: 10 },
      },
      directory,
      clock: this.#clock,
      entropy: realEntropy,
      engineKind: "process",
      environment: { PATH: "/usr/bin:/bin" },
      log,
      certificates: x509Certificates(realClock),
    });
    this.#running = { daemon, directory };
    await daemon.resume();
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.lastNodeId = running?.daemon.status().nodeId ?? this.lastNodeId;
    this.#running = undefined;
    await running?.daemon.stop();
    await running?.directory.close();
  }

  init(change: Partial<Parameters<Daemon["init"]>[0]> = {}): Promise<string> {
    const request = {
      listenAddress: this.address,
      advertiseAddress: this.address,
      availability: NodeSpec_Availability.ACTIVE,
      defaultAddressPool: [],
      subnetSize: 24,
      dataPathPort: 4789,
      forceNewCluster: false,
      spec: this.daemon.defaultClusterSpec,
      ...change,
    };
    return this.daemon.init(request, never);
  }

  async join(manager: Machine, role: "manager" | "worker"): Promise<void> {
    await this.joinWith(manager, (await manager.tokens())[role]);
  }

  async joinWith(manager: Machine, joinToken: string): Promise<void> {
    const { ACTIVE: availability } = NodeSpec_Availability;
    const own = { listenAddress: this.address, advertiseAddress: this.address, availability };
    const request = { ...own, remoteAddresses: [manager.address], joinToken };
    await this.daemon.join(request, never);
  }

  leave({ force = false } = {}): Promise<void> {
    return this.daemon.leave({ force }, never);
  }

  async cluster(): Promise<Cluster> {
    const call = this.control(ControlService.ListClusters, makeListClustersRequest());
    return (await call).clusters[0]!;
  }

  async tokens(): Promise<JoinTokens> {
    return (await this.cluster()).rootCa!.joinTokens!;
  }

  /** Updates the cluster spec through this manager, retrying on version conflicts. */
  updateCluster(
    change: (spec: ClusterSpec) => Partial<ClusterSpec>,
    rotation: Partial<KeyRotation> = {},
  ): Promise<void> {
    return retryOnConflict(async () => {
      const { id: clusterId, meta, spec } = await this.cluster();
      const request = makeUpdateClusterRequest({
        clusterId,
        clusterVersion: meta?.version,
        rotation: makeKeyRotation(rotation),
        spec: { ...spec, ...change(spec) },
      });
      await this.control(ControlService.UpdateCluster, request);
    });
  }

  async nodes(): Promise<readonly Node[]> {
    return (await this.control(ControlService.ListNodes, makeListNodesRequest())).nodes;
  }

  async tasks(): Promise<readonly Task[]> {
    return (await this.control(ControlService.ListTasks, makeListTasksRequest())).tasks;
  }

  async node(id: string): Promise<Node | undefined> {
    return (await this.nodes()).find((node) => node.id === id);
  }

  /** Updates a node spec through this manager, retrying on version conflicts. */
  updateNode(nodeId: string, change: Partial<NodeSpec>): Promise<void> {
    return retryOnConflict(async () => {
      const node = (await this.node(nodeId))!;
      const spec = { ...node.spec, ...change };
      const request = makeUpdateNodeRequest({ nodeId, nodeVersion: node.meta?.version, spec });
      await this.control(ControlService.UpdateNode, request);
    });
  }

  promote(node: Machine): Promise<void> {
    return this.updateNode(node.nodeId, { desiredRole: NodeRole.MANAGER });
  }

  demote(node: Machine): Promise<void> {
    return this.updateNode(node.nodeId, { desiredRole: NodeRole.WORKER });
  }

  async removeNode(nodeId: string, { force }: { readonly force: boolean }): Promise<void> {
    await this.control(ControlService.RemoveNode, makeRemoveNodeRequest({ nodeId, force }));
  }

  /** Returns the addresses of the raft members, according to the leader. */
  async managers(): Promise<readonly string[]> {
    return (await this.nodes()).flatMap(({ managerStatus }) => managerStatus?.addr ?? []).sort();
  }

  async leads(): Promise<boolean> {
    return (await this.node(this.nodeId))?.managerStatus?.leader === true;
  }

  control<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return this.daemon.control().unary(method, request, { signal: never });
  }
}

/** Reads the certificate and key from the machine's disk. */
export function copyCredentials({ path }: Machine): NodeCredentials {
  const read = (name: string): string => readFileSync(join(path, "certificates", name), "utf8");
  const node = read("node.pem");
  const keyAt = node.indexOf("-----BEGIN PRIVATE KEY");
  return { root: read("root.pem"), certificate: node.slice(0, keyAt), key: node.slice(keyAt) };
}
