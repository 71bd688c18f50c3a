import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import type { BoardService } from "../../model/board/messages.ts";
import { compareNames, figure, taskLabel } from "../../model/board/text.ts";
import { NO_TASKS, nodeName, type ViewProps } from "../data/scene.ts";
import { Memo } from "./memo.ts";
import { Squares, emphasisOf } from "./tiles.tsx";

/** Up to this many tasks, each tile names its node. */
const MAX_NAMED_TASKS = 60;

export function ServiceList({ scene }: ViewProps): VNode {
  const { services, tasks } = scene.state;
  const sorted = useMemo(
    () => [...services.values()].sort((a, b) => compareNames(a.name, b.name)),
    [services],
  );
  return (
    <ul class="services" style={{ "--square": tasks.size > 2000 ? "7px" : "14px" }}>
      {sorted.map((service) => (
        <ServiceRow key={service.id} scene={scene} service={service} />
      ))}
    </ul>
  );
}

export function ServiceRow({ scene, service }: ViewProps & { service: BoardService }): VNode {
  const { state, highlight } = scene;
  const { id, name, mode, running, desired } = service;
  const tasks = state.byService.get(id) ?? NO_TASKS;
  const emphasis = emphasisOf(scene, tasks);
  const isDense = state.tasks.size > MAX_NAMED_TASKS;
  const current = (): typeof tasks => tasks.filter(({ movedTo }) => movedTo === undefined);
  const draw = (): VNode => (
    <li>
      <a href={`#/services/${id}`}>
        <b>{name}</b>
      </a>
      <small class={running < desired ? "warning" : ""}>
        {mode === "job" ? "job" : `${figure(running)} of ${figure(desired)}`}
      </small>
      {isDense ? (
        <Squares tasks={current()} emphasis={emphasis} />
      ) : (
        <div class="replicas">
          {current().map((task) => (
            <span
              class={`tile ${emphasis.classOf(task)}`}
              title={`${taskLabel(task)}: ${task.health}`}
            >
              <span>{nodeName(state, task.nodeId) || "waits"}</span>
            </span>
          ))}
        </div>
      )}
      <small class="image">{service.image.split("/").at(-1)}</small>
    </li>
  );
  return (
    <Memo
      draw={draw}
      inputs={[service, tasks, highlight?.key, emphasis.key, isDense || state.nodes]}
    />
  );
}
