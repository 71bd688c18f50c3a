import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { ServiceDetails } from "../../model/board/details.ts";
import type { BoardService } from "../../model/board/messages.ts";
import { affects, allProblems } from "../../model/board/problem-text.ts";
import { NOT_SET, bytesText, cpusText, figure, serviceHeadline } from "../../model/board/text.ts";
import { usePolled } from "../data/hooks.ts";
import { NO_TASKS, type ViewProps } from "../data/scene.ts";
import { ActionButton } from "../parts/action-button.tsx";
import { Problems } from "../parts/problems.tsx";
import { Legend, PreviewStrip } from "../parts/strips.tsx";
import type { Period } from "../../model/board/traffic.ts";
import { PeriodPicker } from "../parts/period-picker.tsx";
import { SiteCards } from "../overview/site-cards.tsx";
import { AxisLabels, Chart, axisOf } from "./charts.tsx";
import { Facts } from "./facts.tsx";
import { LaneRow } from "./lanes.tsx";
import { Logs } from "./logs.tsx";
import { Revisions } from "./revisions.tsx";

const POLL_MS = 1000;
const MAIN_FIELDS = /^(Image|Replicas|Memory|CPU|Constraints)/;
const LOADING: ServiceDetails = {
  rollout: "",
  lanes: [],
  omittedLanes: 0,
  about: [],
  mounts: [],
  spec: [],
  revisions: [],
  routes: [],
  balancing: [],
  usage: [],
};

type ServiceProps = ViewProps & { readonly service: BoardService };

export function ServiceView({ scene, service }: ServiceProps): VNode {
  // The manager's work per request grows with the number of tasks.
  const { value: details = LOADING, error } = usePolled<ServiceDetails>(
    `services/${service.id}`,
    POLL_MS + service.desired,
  );
  const spec = details.spec.filter(({ value }) => value !== NOT_SET);
  const changes = details.spec.filter(({ previous }) => previous !== undefined);
  const problems = allProblems(scene.state.summary)
    .filter((problem) => affects(problem, service.id))
    .map((problem) =>
      problem.key.startsWith("waiting/")
        ? { ...problem, title: "Not every task has a node" }
        : problem,
    );
  return (
    <main>
      <section class="words" aria-label="Summary" tabIndex={0}>
        <h1>{serviceHeadline(service)}</h1>
        <p class="lead">{error ?? details.rollout}</p>
        {details.balancing.map((sentence) => (
          <p key={sentence}>{sentence}</p>
        ))}
        <Problems scene={scene} problems={problems} />
        {scene.canWrite && (
          <Actions scene={scene} service={service} hasPrevious={changes.length > 0} />
        )}
        <Facts title="Routes" rows={details.routes} />
        <Facts title="Service" rows={details.about} />
        <Facts title="Volumes" rows={details.mounts} />
        <Facts title="Last change" rows={changes} isComparison />
        <Facts title="Spec" rows={spec.filter(({ name }) => MAIN_FIELDS.test(name))} />
        <details>
          <summary>More</summary>
          <Revisions scene={scene} id={service.id} revisions={details.revisions} />
          <Facts title="Other fields" rows={spec.filter(({ name }) => !MAIN_FIELDS.test(name))} />
        </details>
      </section>
      <Timeline scene={scene} service={service} details={details} />
    </main>
  );
}

function Actions({
  scene,
  service: { id, mode, desired },
  hasPrevious,
}: ServiceProps & { hasPrevious: boolean }): VNode {
  const [text, setText] = useState(String(desired));
  return (
    <div class="actions">
      {mode === "replicated" && (
        <>
          <input
            type="number"
            min={0}
            aria-label="Replicas"
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
          <ActionButton
            scene={scene}
            label="Scale"
            action={{ kind: "scale", id, ...(text !== "" && { replicas: Number(text) }) }}
          />
        </>
      )}
      <ActionButton scene={scene} label="Restart" action={{ kind: "restart", id }} />
      {hasPrevious && (
        <ActionButton scene={scene} label="Roll back" action={{ kind: "rollback", id }} />
      )}
    </div>
  );
}

/** Returns each task's replica, such as ".2", by task ID. */
function replicaLabels(
  { lanes }: ServiceDetails,
  serviceName: string,
): ReadonlyMap<string, string> {
  return new Map(
    lanes.flatMap(({ name, spans }) =>
      spans.map(({ taskId }) => [taskId, name.slice(serviceName.length)] as const),
    ),
  );
}

function Timeline({ scene, service, details }: ServiceProps & { details: ServiceDetails }): VNode {
  const { state } = scene;
  const { lanes, usage, omittedLanes } = details;
  const [period, setPeriod] = useState<Period>("hour");
  const sites = state.summary.sites?.filter(
    (each) => each.isRoute && each.serviceIds[0] === service.id,
  );
  const axis = axisOf(
    state.nowMs,
    [usage[0]?.atMs, ...lanes.map(({ spans }) => spans[0]?.fromMs)].flatMap((ms) => ms ?? []),
    period,
  );
  const shared = { axis, samples: usage, limitName: "reserved" };
  const labels = replicaLabels(details, service.name);
  const gutter = Math.min(22, Math.max(9, ...lanes.map(({ name }) => name.length)));
  return (
    <section
      class={scene.canWrite ? "picture timeline writable" : "picture timeline"}
      aria-label="Tasks"
      style={{ "--gutter": `${gutter * 7 + 12}px` }}
    >
      <div class="bar">
        <h2>Its tasks over time</h2>
        <Legend tasks={state.byService.get(service.id) ?? NO_TASKS} />
        <PeriodPicker period={period} setPeriod={setPeriod} />
      </div>
      <SiteCards sites={sites ?? []} period={period} />
      <PreviewStrip scene={scene} />
      <ul class="lanes" tabIndex={0} aria-label="Replicas over time">
        {lanes.map((lane) => (
          <LaneRow key={lane.name} scene={scene} lane={lane} axis={axis} />
        ))}
        {omittedLanes > 0 && (
          <li>
            <small>and {figure(omittedLanes)} more</small>
          </li>
        )}
      </ul>
      <Chart
        {...shared}
        name="Memory"
        format={bytesText}
        limit={service.memory}
        value={(each) => each.memory / each.tasks}
        peak={(each) => each.maxMemory}
      />
      <Chart
        {...shared}
        name="CPU"
        format={cpusText}
        limit={service.cpus}
        value={(each) => each.cpus / each.tasks}
        peak={(each) => each.maxCpus}
      />
      <AxisLabels axis={axis} />
      <Logs serviceId={service.id} labelOf={(taskId) => labels.get(taskId) ?? taskId.slice(0, 4)} />
    </section>
  );
}
