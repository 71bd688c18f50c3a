import { messageOf } from "../../src/base/errors.ts";
import {
  makeAlertOutcome,
  makeAlertTargets,
  type AlertOutcome,
  type AlertTargets,
} from "../../src/model/generated/types.ts";
import { runAlerts } from "../../src/node/alerts/run-alerts.ts";
import { untilAborted } from "../../src/system/async/deadline.ts";
import { AlertsService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import { boardOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

export const CHAT = "https://chat.test/SECRET";
export const MONITOR = "https://monitor.test/SECRET";

/** Three managers and two workers, with receivers outside. */
export class AlertsScene {
  readonly cluster: SimCluster;
  /** Hosts whose packets to the outside are dropped. */
  readonly offline = new Set<string>();
  /** By URL. */
  readonly refusals = new Map<string, Partial<AlertOutcome>>();
  readonly #requests = new Map<string, string[]>();

  private constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  static async up(localUrl?: string): Promise<AlertsScene> {
    return AlertsScene.on(await SimCluster.boot(1, { managers: 3, workers: 2 }), localUrl);
  }

  static on(cluster: SimCluster, localUrl?: string): AlertsScene {
    const scene = new AlertsScene(cluster);
    for (const each of cluster.machines)
      if (cluster.managerOf(each)) scene.#connect(each.name, localUrl);
    return scene;
  }

  /** Returns the error, or "". */
  set(targets: Partial<AlertTargets>): Promise<string> {
    const { sim, operator } = this.cluster;
    return sim.finish(
      operator.call(AlertsService.Set, makeAlertTargets(targets)).then(() => "", messageOf),
    );
  }

  /** Waits, and returns the requests to the URL since the last call, as `SENDER: TITLE`. */
  async received(url: string, seconds = 0): Promise<readonly string[]> {
    await this.cluster.sim.advance(seconds * 1000);
    return this.#requests.get(url)?.splice(0) ?? [];
  }

  /** Returns the keys of the open risks about alerts. */
  async risks(list: "risks" | "advice" = "risks"): Promise<readonly string[]> {
    const report = await this.cluster.sim.finish(boardOf(this.cluster).risks(never));
    return (report[list] ?? []).map(({ key }) => key).filter((key) => key.includes("alerts"));
  }

  #connect(name: string, localUrl: string | undefined): void {
    const machine = this.cluster.machine(name);
    machine.outside = async ({ url, body }, signal) => {
      if (this.offline.has(name)) {
        await untilAborted(signal);
        return makeAlertOutcome({ error: "no answer" });
      }
      const { text = "ping", title = text } = JSON.parse(body || "{}") as {
        text?: string;
        title?: string;
      };
      this.#requests.set(url, [...(this.#requests.get(url) ?? []), `${name}: ${title}`]);
      return makeAlertOutcome({ status: 200, ...this.refusals.get(url) });
    };
    const { clock, log } = machine.process!;
    const board = boardOf(this.cluster, machine);
    const manager = this.cluster.managerOf(machine);
    void runAlerts({ clock, log, localUrl, manager: () => manager, sourceOf: () => board }, never);
  }
}
