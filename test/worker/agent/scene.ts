import { runAgent } from "../../../src/worker/agent/agent.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import type { AgentDeps, AgentOptions } from "../../../src/worker/agent/agent-deps.ts";
import { DependencyStore } from "../../../src/worker/agent/tasks/dependency-store.ts";
import type { Scene } from "../../manager/dispatcher/scene.ts";
import { identity } from "../../manager/dispatcher/scene.ts";
import { SimDisk } from "../../simulator/disk.ts";
import { SimEngineHost } from "../../simulator/engine.ts";
import type { SimProcess } from "../../simulator/process.ts";

/** A simulated worker host. Its engine and disk survive agent restarts. */
export class WorkerHost {
  readonly nodeId: string;
  readonly engine: SimEngineHost;
  readonly disk: SimDisk;
  readonly #scene: Scene;
  process: SimProcess;
  dependencies = new DependencyStore();
  #controller = new AbortController();
  #agentDone: Promise<void> = Promise.resolve();
  /** Incremented whenever the agent receives a new session id. */
  sessionCount = 0;
  managers: readonly string[] = ["m1:2377"];
  options: Partial<AgentOptions> = {};
  /** If false, `describe` fails. */
  isEngineUp = true;
  extraDeps: Partial<AgentDeps> = {};

  constructor(scene: Scene, nodeId: string) {
    this.#scene = scene;
    this.nodeId = nodeId;
    this.engine = new SimEngineHost(scene.sim, nodeId);
    this.disk = new SimDisk(scene.sim, `${nodeId} agent`);
    this.process = scene.sim.process(nodeId);
  }

  /** May be called again after `kill` or `stop`. */
  async start(): Promise<void> {
    if (!this.process.isAlive) this.process = this.#scene.sim.process(this.nodeId);
    const { process } = this;
    const { clock, entropy, log } = process;
    this.#controller = new AbortController();
    this.dependencies = new DependencyStore();
    const engine = this.engine.connect(process);
    const storage = await this.#scene.sim.finish(Promise.resolve(this.disk.open(process)));
    let lastSession = "";
    this.#agentDone = runAgent(
      {
        dialer: this.#scene.network.dialer(process, () => identity(this.nodeId)),
        managers: this.managers,
        engine,
        storage,
        dependencies: this.dependencies,
        clock,
        entropy,
        log,
        describe: (signal) => {
          if (this.isEngineUp) return engine.describe(signal);
          return Promise.reject(new OperationalError("unavailable", "connection refused"));
        },
        ...this.extraDeps,
        onTasksLoaded: () => undefined,
        onManagersLoaded: () => undefined,
        onStandalone: () => undefined,
        onSession: ({ sessionId }) => {
          if (sessionId !== lastSession) this.sessionCount++;
          lastSession = sessionId;
        },
        options: this.options,
      },
      this.#controller.signal,
    );
    this.#agentDone.catch((error: unknown) => this.#scene.sim.fail(error));
  }

  /** Stops the agent cleanly. Its containers keep running. */
  async stop(): Promise<void> {
    this.#controller.abort();
    await this.#scene.sim.finish(this.#agentDone);
  }

  /** Ids of the tasks whose containers run. */
  get running(): readonly string[] {
    return this.engine.running.map(({ task }) => task.id).toSorted();
  }

  get containers(): readonly string[] {
    return this.engine.containers.map(({ task }) => task.id).toSorted();
  }
}
