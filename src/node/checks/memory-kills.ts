import { freemem } from "node:os";
import { Counter } from "../../base/object/counter.ts";
import { messageOf } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import type { Task } from "../../model/generated/types.ts";
import type { SymptomSink } from "../../model/node/symptoms.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { TASK_ID_LABEL } from "../../worker/engine/docker/docker-events.ts";
import { DockerHttp, pathOf } from "../../worker/engine/docker/docker-http.ts";
import {
  readAll,
  runningTasks,
  type ReadingDeps,
  type Readings,
} from "../../worker/usage/readings.ts";

const EVENTS = pathOf("/events", {
  filters: JSON.stringify({ type: ["container"], event: ["oom"] }),
});
const RECONNECT_MS = 10_000;
/** Limits the writes to the store during a series of kills. */
const PAUSE_MS = 30_000;
const SHOWN_MS = 300_000;

interface Deps extends ReadingDeps, Pick<Context, "log"> {
  readonly symptoms: SymptomSink;
}

/** Reports kills for lack of the host's memory. Viewers and deployers see the report, so it names only services. */
export class MemoryKills {
  /** The latest regular sample, which still has a task that was killed since. */
  #sample: Readings = new Map();
  readonly #deps: Deps;
  readonly #victims = new Set<string>();
  readonly #killed = new Wake();
  #shownUntilMs = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  readonly onSample = (sample: Readings): void => void (this.#sample = sample);

  async run(signal: AbortSignal): Promise<void> {
    const { dockerSocket: socketPath, clock } = this.#deps;
    if (socketPath === undefined) return;
    const http = new DockerHttp({ socketPath, clock });
    signal.addEventListener("abort", () => http.close());
    await Promise.all([this.#follow(http, signal), this.#report(signal)]);
  }

  async #follow(http: DockerHttp, signal: AbortSignal): Promise<void> {
    const { clock, log, tasks } = this.#deps;
    while (!signal.aborted) {
      try {
        for await (const event of await http.stream({ path: EVENTS }, signal)) {
          const taskId = event.at("Actor", "Attributes", TASK_ID_LABEL).text();
          const task = tasks().find(({ id }) => id === taskId);
          if (!task || event.at("Action").text() !== "oom" || hasHitOwnLimit(task)) continue;
          this.#victims.add(task.serviceAnnotations.name);
          this.#killed.set();
        }
      } catch (error) {
        log.debug("lost the engine's out-of-memory events", { reason: messageOf(error) });
      }
      await clock.sleep(RECONNECT_MS, signal);
    }
  }

  async #report(signal: AbortSignal): Promise<void> {
    const { clock, symptoms, tasks } = this.#deps;
    while (!signal.aborted) {
      await this.#killed.wait(signal, { clock, ms: PAUSE_MS });
      if (this.#victims.size === 0) {
        if (clock.monotonicMs() >= this.#shownUntilMs) symptoms.set("memory", []);
        continue;
      }
      const [all, before] = [tasks(), this.#sample];
      const now = await readAll(this.#deps, runningTasks(this.#deps), signal);
      const detail = `the shortage hit ${listNames([...this.#victims].sort())}`;
      this.#victims.clear();
      symptoms.set("memory", [
        { kind: "outOfMemory", subject: largestUser(all, [before, now]), detail },
      ]);
      this.#shownUntilMs = clock.monotonicMs() + SHOWN_MS;
      await clock.sleep(PAUSE_MS, signal);
    }
  }
}

/** Returns the service whose tasks use the most memory together, or "" without readings. */
export function largestUser(tasks: readonly Task[], samples: readonly Readings[]): string {
  const sums = samples.flatMap((sample) => {
    const bytes = new Counter();
    for (const { id, serviceAnnotations } of tasks)
      bytes.add(serviceAnnotations.name, sample.get(id)?.memory ?? 0);
    return [...bytes].filter(([, sum]) => sum > 0);
  });
  return sums.sort((a, b) => b[1] - a[1])[0]?.[0] ?? "";
}

/** The event does not say which limit it was. If it was the host's, only what the kill has freed is available. */
function hasHitOwnLimit({ spec }: Task): boolean {
  const limit = Number(spec.resources?.limits?.memoryBytes ?? 0);
  return limit > 0 && freemem() >= limit;
}
