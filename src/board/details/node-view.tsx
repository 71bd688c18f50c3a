import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { BoardPlan, NodeDetails } from "../../model/board/details.ts";
import type { BoardNode, Problem } from "../../model/board/messages.ts";
import type { BoardState } from "../../model/board/state.ts";
import { bytesText, cpusText, spelled } from "../../model/board/text.ts";
import { Failure, useRisks } from "../cluster/risk-list.tsx";
import { usePolled } from "../data/hooks.ts";
import type { ViewProps } from "../data/scene.ts";
import { Problems } from "../parts/problems.tsx";
import { PreviewStrip } from "../parts/strips.tsx";
import type { Period } from "../../model/board/traffic.ts";
import { PeriodPicker } from "../parts/period-picker.tsx";
import { AxisLabels, Chart, axisOf } from "./charts.tsx";
import { Facts } from "./facts.tsx";
import { NodeTasks } from "./node-tasks.tsx";
import { HostTable } from "../overview/host-usage.tsx";

const POLL_MS = 3000;
/** A plan reads every task, so larger clusters are planned less often. */
const PLAN_MS_PER_TASK = 2;
const LOADING: NodeDetails = { facts: [], tasks: [], usage: [] };

export function NodeView({ scene, node }: ViewProps & { node: BoardNode }): VNode {
  const { state } = scene;
  const { id } = node;
  const { value: details = LOADING, error } = usePolled<NodeDetails>(`nodes/${id}`, POLL_MS);
  const { value: plan } = usePolled<BoardPlan>(
    "plan",
    POLL_MS + PLAN_MS_PER_TASK * state.tasks.size,
    { kind: "drain", id },
  );
  const failure = useRisks(scene).value?.nodes.find((each) => each.id === id);
  const problems = state.summary.problems
    .filter(({ nodeIds }) => nodeIds?.includes(id))
    .map((problem) =>
      problem.key === `down/${id}` ? { ...problem, title: "It sends no heartbeats" } : problem,
    );
  if (plan && node.state !== "down" && node.state !== "drained") problems.push(drainItem(id, plan));
  const isReady = node.state === "ready";
  return (
    <main>
      <section class="words" aria-label="Summary" tabIndex={0}>
        <h1>{headline(node, details)}</h1>
        <p class="lead">
          {error ?? (isReady ? roomText(state, node) : "It receives no new tasks.")}
        </p>
        <Problems scene={scene} problems={problems} />
        {failure && <Failure node={failure} />}
        <Facts title="The machine" rows={details.facts} />
      </section>
      <section class="picture timeline" aria-label="Tasks" tabIndex={0}>
        {details.host && <HostTable hosts={[details.host]} />}
        <div class="bar">
          <h2>What runs here</h2>
        </div>
        <PreviewStrip scene={scene} />
        <NodeTasks scene={scene} node={node} details={details} plan={plan} />
        <Usage nowMs={state.nowMs} node={node} samples={details.usage} />
      </section>
    </main>
  );
}

function headline({ name, state }: BoardNode, { host }: NodeDetails): string {
  if (state === "ready" && host?.memory)
    return `${name} uses ${bytesText(host.memory.used)} of memory`;
  return `${name} is ${state === "unknown" ? "not connected" : state}`;
}

function roomText({ services }: BoardState, node: BoardNode): string {
  const free = node.memory - node.reservedMemory;
  const [largest] = [...services.values()]
    .filter(({ mode, memory }) => mode === "replicated" && memory > 0 && memory <= free)
    .sort((left, right) => right.memory - left.memory);
  const example = largest
    ? ` That is enough memory for ${spelled(Math.floor(free / largest.memory), `more ${largest.name} task`)}.`
    : "";
  return `${bytesText(free)} and ${cpusText(node.cpus - node.reservedCpus)} of ${cpusText(node.cpus)} CPUs are not reserved.${example}`;
}

function drainItem(id: string, { moves, effect, command }: BoardPlan): Problem {
  const stuck = moves.filter(({ reason }) => reason !== undefined).length;
  return {
    key: "drain",
    tone: stuck > 0 ? "waiting" : "lost",
    title:
      stuck === 0
        ? "It can be drained"
        : `Draining it would leave ${spelled(stuck, "task")} without a node`,
    detail: effect,
    command,
    action: { kind: "drain", id },
  };
}

function Usage({
  nowMs,
  node,
  samples,
}: {
  nowMs: number;
  node: BoardNode;
  samples: NodeDetails["usage"];
}): VNode {
  const [period, setPeriod] = useState<Period>("hour");
  const axis = axisOf(
    nowMs,
    samples.map(({ atMs }) => atMs),
    period,
  );
  const shared = { axis, samples, limitName: "installed" };
  return (
    <>
      <PeriodPicker period={period} setPeriod={setPeriod} />{" "}
      <Chart
        {...shared}
        name="Memory"
        format={bytesText}
        limit={node.memory}
        value={({ memory }) => memory}
      />
      <Chart
        {...shared}
        name="CPU"
        format={cpusText}
        limit={node.cpus}
        value={({ cpus }) => cpus}
      />
      <AxisLabels axis={axis} />
    </>
  );
}
