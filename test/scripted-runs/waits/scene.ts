import type { Answer, Question } from "../../../src/features/proxy/core/waits/protocol.ts";
import { SiteFollower } from "../../../src/features/proxy/node/waits/follow-sites.ts";
import {
  makeNetworkAttachmentConfig,
  makeNetworkSpec,
  makeAnnotations,
  makeCreateNetworkRequest,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { mounting } from "../../support/volumes.ts";
import { isDownOrRemoved } from "../../../src/model/node/condition.ts";

export interface Form extends Answer {
  readonly sentMs: number;
  /** False if the site's own container or its database did not run when the form was forwarded. */
  readonly works: boolean;
}

/** Three managers with the proxy, and a project whose site needs a database. */
export class WaitScene {
  readonly cluster: SimCluster;
  readonly volumes: VolumeScene;
  readonly #followers = new Map<SimMachine, SiteFollower>();
  #siteId = "";

  private constructor(cluster: SimCluster) {
    this.cluster = cluster;
    this.volumes = new VolumeScene(cluster);
  }

  static async up({ seed = 1, standby = "auto", isProbed = false } = {}): Promise<WaitScene> {
    const scene = new WaitScene(
      await SimCluster.boot(seed, {
        managers: 3,
        workers: 0,
        engine: { networkDrivers: ["overlay"] },
      }),
    );
    const { cluster, volumes } = scene;
    const { operator, sim } = cluster;
    for (const machine of cluster.machines) {
      machine.siteFollower = (context) => {
        const follower = new SiteFollower(context);
        scene.#followers.set(machine, follower);
        return {
          followSites: (channel, signal) => follower.follow(channel, signal),
          requestSite: isProbed ? async () => scene.status : undefined,
        };
      };
      machine.kill();
      machine.start();
      await sim.advance(5000);
    }
    if (isProbed) scene.serve({});
    await volumes.setClusterLabels({ "skein.proxy": "on" });
    const network = makeNetworkSpec({
      annotations: makeAnnotations({ name: "shop" }),
      driverConfig: { name: "overlay", options: {} },
    });
    const created = await sim.finish(
      operator.call(ControlService.CreateNetwork, makeCreateNetworkRequest({ spec: network })),
    );
    const networkId = created.network!.id;
    await volumes.do(() =>
      operator.declare(
        projectSpec(networkId, "db", ["data"], standby ? { [LABELS.standby.key]: standby } : {}),
      ),
    );
    await volumes.do(() =>
      operator.declare(projectSpec(networkId, "web", [], { [LABELS.route.key]: "shop.internal" })),
    );
    await sim.advance(30_000);
    scene.#siteId = cluster.view((tx) => tx.services.byName("shop_web")!.id);
    return scene;
  }

  /** The status of the site's page. */
  get status(): number {
    const statuses = this.cluster.machines.flatMap(({ engine }) =>
      engine.running.flatMap(({ task }) => engine.statusOf(task.id, 80) ?? []),
    );
    return statuses[0] ?? 502;
  }

  /** Sets how the site's containers answer, counting from their start. */
  serve(fate: { listensMs?: number; warmMs?: number; status?: number }): void {
    const { listensMs = 0, warmMs = 0, status = 200 } = fate;
    const { machines, sim } = this.cluster;
    for (const { engine } of machines)
      engine.fateOf = ({ id, serviceAnnotations }) => {
        if (serviceAnnotations.name !== "shop_web") return {};
        const isWarm = sim.nowMs >= (engine.find(id)?.beganMs ?? 0) + warmMs;
        return { server: { port: 80, afterMs: listensMs, status: isWarm ? status : 503 } };
      };
  }

  get home(): SimMachine {
    return this.cluster.machine(this.volumes.hostOf("shop_db"));
  }

  /** Returns the time until the host counts as down. */
  async cutPower(machine: SimMachine): Promise<number> {
    const { cluster } = this;
    const id = this.volumes.idOf(machine.name);
    const startMs = cluster.sim.nowMs;
    machine.losePower();
    const isNoticed = (): boolean =>
      !!cluster.leader && cluster.view((tx) => isDownOrRemoved(tx.nodes.get(id)));
    await cluster.sim.runUntil(isNoticed, 60_000, "the host to be down");
    return cluster.sim.nowMs - startMs;
  }

  isAwayOn(machine: SimMachine): boolean {
    return this.#followers.get(machine)!.room.awayIds.has(this.#siteId);
  }

  ask(machine: SimMachine, question: Question): Promise<Answer> {
    const asked = { serviceId: this.#siteId, ageMs: 0, generation: "" };
    return this.#followers.get(machine)!.room.answer(question, asked, new AbortController().signal);
  }

  /** Sends five forms a second through `machine`, from the start of `event` for `ms`. */
  async formsDuring(
    machine: SimMachine,
    ms: number,
    event: () => unknown,
  ): Promise<readonly Form[]> {
    const { sim } = this.cluster;
    const startMs = sim.nowMs;
    const forms: Promise<Form>[] = [];
    const send = async (): Promise<Form> => {
      const sentMs = sim.nowMs - startMs;
      const answer = await this.ask(machine, "enter");
      return {
        ...answer,
        sentMs,
        works: ["shop_web", "shop_db"].every((name) => this.#runs(name)),
      };
    };
    const { clock } = sim.process("visitors");
    const visit = async (): Promise<void> => {
      while (sim.nowMs < startMs + ms) {
        forms.push(send());
        await clock.sleep(200, new AbortController().signal);
      }
    };
    const visits = visit();
    await event();
    await sim.finish(visits);
    return sim.finish(Promise.all(forms));
  }

  #runs(name: string): boolean {
    return this.cluster.machines.some(({ engine }) =>
      engine.running.some(({ task }) => task.serviceAnnotations.name === name),
    );
  }
}

function projectSpec(
  target: string,
  key: string,
  volumes: readonly string[],
  own: Readonly<Record<string, string>>,
): ServiceSpec {
  const labels = { ...own, [STACK_LABEL]: "shop", [LABELS.composeService.key]: key };
  const spec = mounting(`shop_${key}`, volumes, { labels });
  return { ...spec, task: { ...spec.task, networks: [makeNetworkAttachmentConfig({ target })] } };
}

export function survivorOf({ cluster, home }: WaitScene): SimMachine {
  return cluster.machines.find((each) => each !== home)!;
}

export function failures(forms: readonly Form[]): readonly number[] {
  return forms.flatMap(({ verdict, works, sentMs }) => (verdict === "go" && works ? [] : sentMs));
}
