import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import type { AdoptedContainer, Task } from "../../src/model/generated/types.ts";
import { isAnonymousVolume } from "../../src/model/task/named-volumes.ts";
import { SerialQueue } from "../../src/system/async/serial-queue.ts";
import type { AdoptedContainers, EngineCompose } from "../../src/worker/engine/engine-compose.ts";
import { JsonView } from "../../src/worker/engine/json-view.ts";
import { refuse } from "./refuse.ts";
import type { Request } from "./volumes.ts";

const STOP_MS = 2_000;

export interface ComposeContainerState {
  readonly id: string;
  /** PROJECT-SERVICE-1. */
  readonly name: string;
  /** Volumes or paths, by their targets. */
  readonly mounts: Readonly<Record<string, string>>;
  isRunning: boolean;
}

/** The containers of Docker Compose on one host. They start again with it, unless they were stopped. */
export class SimCompose {
  /** By name. */
  readonly containers = new Map<string, ComposeContainerState>();
  /** Called just before a container starts. It may throw. */
  onStart: (container: ComposeContainerState) => void = () => undefined;
  readonly #tasks: () => readonly Task[];
  readonly #hasVolume: (name: string) => boolean;
  #count = 0;

  constructor(tasks: () => readonly Task[], hasVolume: (name: string) => boolean) {
    this.#tasks = tasks;
    this.#hasVolume = hasVolume;
  }

  get running(): readonly ComposeContainerState[] {
    return [...this.containers.values()].filter(({ isRunning }) => isRunning);
  }

  /** Like `docker compose up`, which passes the anonymous volumes on to a new container. */
  up(name: string, mounts: ComposeContainerState["mounts"]): void {
    const former = Object.entries(this.containers.get(name)?.mounts ?? {});
    const kept = former.filter(([target]) => isAnonymousVolume(mounts[target] ?? ""));
    this.#start(this.#create(name, { ...mounts, ...Object.fromEntries(kept) }));
  }

  connect(request: Request): EngineCompose {
    const of = (project: string): readonly ComposeContainerState[] =>
      [...this.containers.values()].filter(({ name }) => name.startsWith(`${project}-`));
    return {
      adopted: this.#adopted(request),
      tag: (_container, signal) => request(signal, () => undefined),
      overlays: (signal) => request(signal, () => []),
      running: (project, kind, signal) =>
        request(signal, () =>
          kind === "compose"
            ? of(project).flatMap(({ name, isRunning }) => (isRunning ? name : []))
            : this.#tasks().flatMap(({ id, serviceAnnotations: { labels } }) =>
                labels[STACK_LABEL] === project ? id : [],
              ),
        ),
      leave: (project, wanted, signal) =>
        request(signal, () => {
          if (of(project).some(({ isRunning }) => isRunning)) refuse("a container of Compose runs");
          for (const { name, volumes } of wanted)
            this.#create(name, { ...this.containers.get(name)?.mounts, ...volumes });
        }),
    };
  }

  #adopted(request: Request): AdoptedContainers {
    const orders = new SerialQueue();
    const original = ({ name, id }: AdoptedContainer): ComposeContainerState | undefined =>
      [this.containers.get(name)].find((each) => each?.id === id);
    const nothing = (_subject: unknown, signal: AbortSignal): Promise<void> =>
      request(signal, () => undefined);
    return {
      inTurn: (work, signal) => orders.run(work, signal),
      untilChecked: nothing,
      removeNetwork: nothing,
      restoreNetwork: nothing,
      stop: (container, signal) =>
        request(
          signal,
          () => void Object.assign(original(container) ?? {}, { isRunning: false }),
          STOP_MS,
        ),
      remove: (container, signal) =>
        request(signal, () => {
          if (original(container)?.isRunning) refuse(`${container.name} is running`);
          if (original(container)) this.containers.delete(container.name);
          return "";
        }),
      restore: (container, copies, signal) =>
        request(signal, () => {
          if (this.containers.get(container.name)?.isRunning) return;
          const mounts = JsonView.parse(container.details)
            .at("Mounts")
            .items()
            .map((each) => {
              const source = each.at("Name").text() || each.at("Source").text();
              const copy = copies[source] ?? "";
              return [
                each.at("Destination").text(),
                this.#hasVolume(copy) ? copy : source,
              ] as const;
            });
          const restored = this.#create(container.name, Object.fromEntries(mounts));
          if (container.wasRunning) this.#start(restored);
        }),
    };
  }

  #create(name: string, mounts: ComposeContainerState["mounts"]): ComposeContainerState {
    const container = { id: `c${++this.#count}`, name, mounts, isRunning: false };
    this.containers.set(name, container);
    return container;
  }

  #start(container: ComposeContainerState): void {
    this.onStart(container);
    container.isRunning = true;
  }
}
