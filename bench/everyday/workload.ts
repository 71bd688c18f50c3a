import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import { get, timeUntil, type TaskSummary } from "../swarm/api.ts";
import type { Contender } from "../swarm/contender.ts";
import { hostCpuMs } from "../swarm/cpu-time.ts";
import { send } from "../swarm/deployments.ts";

/** Docker's virtual IPs need IPVS, which many test machines lack. So the comparison uses `dnsrr`. */
export const VARIANTS = ["skein", "skein-vip", "docker"] as const;
export type Variant = (typeof VARIANTS)[number];

const TIMEOUT_MS = 180_000;
/** Faster polling would take noticeable CPU time from the engines. */
const POLL_MS = 200;
/** The kernel destroys network namespaces in the background, which would slow the next step. */
const SETTLE_MS = 2000;

interface TaskTemplate {
  readonly ForceUpdate?: number;
}
interface Service {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly TaskTemplate: TaskTemplate };
}
interface Task extends TaskSummary {
  readonly Spec: TaskTemplate;
}
interface ServiceOptions {
  readonly constraints?: readonly string[];
  readonly nameservers?: readonly string[];
}

/** Services on one new overlay network. */
export class Workload {
  readonly cluster: Contender;
  readonly variant: Variant;
  readonly #socket: string;
  readonly #network = `bench-${randomUUID().slice(0, 8)}`;
  readonly #replicas = new Map<string, number>();

  private constructor(cluster: Contender, variant: Variant) {
    this.cluster = cluster;
    this.variant = variant;
    this.#socket = cluster.members[0]?.socket ?? "";
  }

  static async on(cluster: Contender, variant: Variant): Promise<Workload> {
    const workload = new Workload(cluster, variant);
    await send(workload.#socket, "POST", "/networks/create", {
      Name: workload.#network,
      Driver: "overlay",
    });
    return workload;
  }

  /** Measures `work`. The CPU time is that of all hosts, without their containers. */
  async time(work: () => Promise<void>): Promise<{ wallMs: number; cpuMs: number }> {
    const cpuMs = async (): Promise<number> =>
      (await Promise.all(this.cluster.rig.hosts.map(hostCpuMs))).reduce((sum, ms) => sum + ms);
    await sleep(SETTLE_MS);
    const [cpuBeforeMs, startMs] = [await cpuMs(), performance.now()];
    await work();
    return { wallMs: performance.now() - startMs, cpuMs: (await cpuMs()) - cpuBeforeMs };
  }

  /** Creates a service for each name, and waits until all tasks run. */
  async create(
    names: readonly string[],
    replicas: number,
    { constraints, nameservers }: ServiceOptions = {},
  ): Promise<void> {
    for (const name of names) {
      await send(this.#socket, "POST", "/services/create", {
        Name: name,
        TaskTemplate: {
          ContainerSpec: {
            Image: IMAGE,
            Args: ["sh", "-c", "trap 'exit 0' TERM; sleep 100000 & wait"],
            DNSConfig: { Nameservers: nameservers },
          },
          Placement: { Constraints: constraints },
          Networks: [{ Target: this.#network }],
        },
        Mode: { Replicated: { Replicas: replicas } },
        UpdateConfig: { Parallelism: 10 },
        EndpointSpec: { Mode: this.variant === "skein-vip" ? "vip" : "dnsrr" },
      });
      this.#replicas.set(name, replicas);
    }
    const total = [...this.#replicas.values()].reduce((sum, count) => sum + count);
    await this.#until(async () => (await this.#runningTasks()).length === total);
  }

  /** Replaces a service's tasks, and waits until all new ones run. Call it once per workload. */
  async update(name: string): Promise<void> {
    const { ID, Version, Spec } = (await send(this.#socket, "GET", `/services/${name}`)) as Service;
    const spec = { ...Spec, TaskTemplate: { ...Spec.TaskTemplate, ForceUpdate: 1 } };
    await send(this.#socket, "POST", `/services/${ID}/update?version=${Version.Index}`, spec);
    await this.#until(async () => {
      const updated = (await this.#runningTasks()).filter((task) => task.Spec.ForceUpdate === 1);
      return updated.length === this.#replicas.get(name);
    });
  }

  /** Removes all services, and waits until their tasks and containers are gone. */
  async removeServices(): Promise<void> {
    for (const name of this.#replicas.keys())
      await send(this.#socket, "DELETE", `/services/${name}`);
    this.#replicas.clear();
    for (const { engineSocket } of this.cluster.members)
      await this.#until(
        async () => (await get<unknown[]>(engineSocket, "/containers/json?all=1"))?.length === 0,
      );
    await this.#until(async () => (await this.#runningTasks()).length === 0);
  }

  async #runningTasks(): Promise<readonly Task[]> {
    const tasks = (await send(this.#socket, "GET", "/tasks")) as readonly Task[];
    return tasks.filter(({ Status }) => Status.State === "running");
  }

  async #until(done: () => Promise<boolean>): Promise<void> {
    await timeUntil(done, TIMEOUT_MS, POLL_MS);
  }
}
