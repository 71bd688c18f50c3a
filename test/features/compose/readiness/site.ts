import { isServing } from "../../../../src/manager/orchestrator/task-order.ts";
import type { Service, Task } from "../../../../src/model/generated/types.ts";
import { SharedCluster, plain, killedAfter } from "../../../manager/access/shared-cluster.ts";
import type { SimEngineHost } from "../../../simulator/engine.ts";

export const DATA = { volumes: ["files:/files"] };

/** `command` is one of the simulator's, such as "serve 0 500". */
export function web(command: string, more: object = {}, settings: object = {}): object {
  const own = { route: "shop.internal", update_limit: "20s", ...settings };
  return plain({ entrypoint: command.split(" "), "x-skein": own, ...more });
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

  up(services: object, role: "admin" | "deployer" = "admin"): ReturnType<SharedCluster["run"]> {
    this.shop.write(services, { volumes: { files: {} } });
    return this.shop.run(role, "up");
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
