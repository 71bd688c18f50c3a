import { readLogs } from "../../../src/api/objects/log-reader.ts";
import {
  LogStream,
  makeLogSelector,
  makeLogSubscriptionOptions,
  type Incident,
  type LogMessage,
  type LogSubscriptionOptions,
} from "../../../src/model/generated/types.ts";
import type { History } from "../../../src/node/history/history.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";

export const LIMIT_MS = 120_000;
const STREAMS = [LogStream.LOG_STREAM_STDOUT, LogStream.LOG_STREAM_STDERR];
const NEVER = new AbortController().signal;

/** A cluster whose managers keep their history, with the service `web`. */
export class HistoryScene {
  readonly cluster: SimCluster;
  readonly printed: string[] = [];

  private constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  static async boot(
    managers: number,
    replicas: number,
    checksHosts = false,
  ): Promise<HistoryScene> {
    const cluster = await SimCluster.boot(1, {
      managers,
      workers: 0,
      keepsHistory: true,
      checksHosts,
    });
    await cluster.sim.finish(cluster.operator.create("web", replicas));
    await cluster.converge(LIMIT_MS);
    await cluster.sim.advance(2000);
    return new HistoryScene(cluster);
  }

  get manager(): SimMachine {
    return this.cluster.leader ?? this.cluster.machines.find(({ isRunning }) => isRunning)!;
  }

  get nowMs(): number {
    return this.manager.process!.clock.wallMs();
  }

  get incidents(): readonly Incident[] {
    return this.history().incidents();
  }

  history(machine = this.manager): History {
    return this.cluster.managerOf(machine)!.history!;
  }

  host(): SimMachine {
    return this.cluster.machines.find(({ engine }) => engine.running.length > 0)!;
  }

  async keepLogs(value: string): Promise<void> {
    const written = this.cluster.managerOf(this.manager)!.store.update((tx) => {
      const stored = tx.clusters.all()[0]!;
      const annotations = { ...stored.spec.annotations, labels: { "skein.logs.keep": value } };
      tx.update("cluster", { ...stored, spec: { ...stored.spec, annotations } });
    });
    await this.cluster.sim.finish(written);
  }

  /** Lets every container of `web` print a numbered line five times a second. */
  async talk(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 200) {
      for (const { engine } of this.cluster.machines)
        for (const { task } of engine.running) {
          if (task.serviceAnnotations.name !== "web") continue;
          const text = `line ${this.printed.length}\n`;
          engine.print(task.id, text, this.printed.push(text) % 7 === 0 ? "stderr" : "stdout");
        }
      await this.cluster.sim.advance(200);
    }
  }

  /** Returns what `skein logs web` prints, including its error. */
  logs(wanted: Partial<LogSubscriptionOptions> = {}): Promise<readonly string[]> {
    const { cluster, manager } = this;
    const { id } = cluster.view((tx) => tx.services.byName("web")!);
    const selector = makeLogSelector({ serviceIds: [id] });
    const options = makeLogSubscriptionOptions({ streams: STREAMS, ...wanted });
    const deps = { node: cluster.managerOf(manager)!, clock: manager.process!.clock };
    const live = readLogs(deps, selector, options, NEVER);
    const query = { selector, options, withRemoved: true };
    return cluster.sim.finish(textsOf(this.history().logs.complete(live, query, NEVER)));
  }

  kept(machine = this.manager, name = "web"): Promise<readonly string[]> {
    const options = makeLogSubscriptionOptions({ streams: STREAMS });
    const reading = this.history(machine).logs.read(name, { options }, NEVER);
    return this.cluster.sim.finish(reading.then(textsOf));
  }

  async restartAll(): Promise<void> {
    for (const machine of this.cluster.machines) machine.kill();
    for (const machine of this.cluster.machines) machine.start();
    await this.cluster.converge(LIMIT_MS);
  }
}

async function textsOf(
  messages: AsyncIterable<LogMessage> | undefined,
): Promise<readonly string[]> {
  const texts: string[] = [];
  try {
    for await (const { data } of messages ?? []) texts.push(Buffer.from(data).toString());
  } catch (error) {
    texts.push(String(error));
  }
  return texts;
}
