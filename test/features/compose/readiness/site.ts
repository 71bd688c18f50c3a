import { isServing } from "../../../../src/manager/orchestrator/task-order.ts";
import type { ProjectRecord, Service, Task } from "../../../../src/model/generated/types.ts";
import { PROJECTS } from "../../../../src/manager/replicated-store/records/project-records.ts";
import { fateByCommand } from "../../../simulator/fate.ts";
import { SharedCluster, plain, killedAfter } from "../../../manager/access/shared-cluster.ts";
import type { SimEngineHost } from "../../../simulator/engine.ts";

export const DATA = { volumes: ["files:/files"] };

/** `command` is one of the simulator's, such as "serve 0 500". */
export function web(command: string, more: object = {}, settings: object = {}): object {
  const own = { route: "shop.internal", update_limit: "20s", ...settings };
  return plain({ entrypoint: command.split(" "), "x-skein": own, ...more });
}

/** A service without a route. */
export function backend(command: string, more: object = {}): object {
  return plain({ entrypoint: command.split(" "), ...more });
}

/** A deployed project, and a visitor who asks the tasks that get traffic. */
export class Site implements AsyncDisposable {
  readonly shop: SharedCluster;
  /** The virtual time during which a request could have failed. */
  failedMs = 0;

  private constructor(shop: SharedCluster) {
    this.shop = shop;
  }

  static async open(services: object, managers = 1): Promise<Site> {
    const site = new Site(await SharedCluster.up(managers));
    const { code, text } = await site.up(services);
    if (code !== 0) throw new Error(text);
    await site.advance(2);
    site.#visit();
    return site;
  }

  get service(): Service {
    return this.shop.cluster.view((tx) => tx.services.byName("shop_web")!);
  }

  get engines(): readonly SimEngineHost[] {
    return this.shop.cluster.machines.map(({ engine }) => engine);
  }

  /** The commands of the service's running containers. */
  running(name = "shop_web"): readonly string[] {
    return this.engines
      .flatMap(({ running }) => running)
      .filter(({ task }) => task.serviceAnnotations.name === name)
      .map(({ task }) => task.spec.container!.command.join(" "))
      .sort();
  }

  get record(): ProjectRecord {
    return this.shop.cluster.view((tx) => PROJECTS.get(tx, "shop")!);
  }

  /** Makes `web` a web server in front of `backend`: it passes on that status, or answers 502. */
  passOn(backend: string): void {
    const status = (): number => {
      const { cluster } = this.shop;
      const service = cluster.leader && cluster.view((tx) => tx.services.byName(backend));
      const tasks = service ? cluster.view((tx) => tx.tasks.ofService(service.id)) : [];
      const id = tasks.findLast(isServing)?.id ?? "";
      return service
        ? (this.engines.flatMap((each) => each.statusOf(id, 80) ?? [])[0] ?? 502)
        : 200;
    };
    for (const engine of this.engines)
      engine.fateOf = (task) =>
        task.serviceAnnotations.name === "shop_web"
          ? { server: { port: 80, afterMs: 0, status: status() } }
          : fateByCommand(task);
  }

  up(
    services: object,
    role: "admin" | "deployer" = "admin",
    flags = "",
  ): ReturnType<SharedCluster["run"]> {
    this.shop.write(services, { volumes: { files: {} } });
    return this.shop.run(role, `up ${flags}`.trim());
  }

  /** The laptop closes as soon as the leader has the new spec. */
  async upAndLeave(services: object): Promise<void> {
    this.shop.write(services, { volumes: { files: {} } });
    const onCall = killedAfter("/UpdateService");
    await this.shop.run("admin", "up --take-lock", { onCall });
  }

  advance(seconds: number): Promise<void> {
    return this.shop.cluster.sim.advance(seconds * 1000);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.shop[Symbol.asyncDispose]();
  }

  #visit(): void {
    const { cluster } = this.shop;
    cluster.sim.schedule(100, () => this.#visit());
    if (!cluster.leader) return;
    const tasks = cluster.view((tx) => tx.tasks.ofService(this.service.id)).filter(isServing);
    const works = ({ id }: Task): boolean =>
      this.engines.some((each) => each.statusOf(id, 80) === 200);
    if (tasks.length === 0 || !tasks.every(works)) this.failedMs += 100;
  }
}

/** Ends the service's containers, and lets new ones fail until the result is called. */
export function breakService(site: Site, name: string): () => void {
  const fates = site.engines.map(({ fateOf }) => fateOf);
  for (const [index, engine] of site.engines.entries()) {
    engine.fateOf = (task) =>
      task.serviceAnnotations.name === name ? { startError: "no" } : fates[index]!(task);
    for (const { task } of engine.running)
      if (task.serviceAnnotations.name === name) engine.stop(task.id);
  }
  return () => site.engines.forEach((engine, index) => (engine.fateOf = fates[index]!));
}
