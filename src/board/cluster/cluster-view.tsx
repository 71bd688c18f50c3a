import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { compareNodes, type BoardState } from "../../model/board/state.ts";
import { ageText, capitalized } from "../../model/board/text.ts";
import { useBrowserValue } from "../data/hooks.ts";
import type { ViewProps } from "../data/scene.ts";
import { Overview } from "../overview/overview.tsx";
import { TimelineList, useTimeline } from "../overview/timeline.tsx";
import { Headline } from "../parts/headline.tsx";
import { Command, Notices, Problems } from "../parts/problems.tsx";
import { separateNotices } from "../../model/board/problem-text.ts";
import { Legend, PreviewStrip, WaitingStrip } from "../parts/strips.tsx";
import { pictureArea } from "./layout.ts";
import { NodeGrid } from "./node-grid.tsx";
import { Room, SizePicker } from "./room.tsx";
import { ServiceList } from "./service-list.tsx";
import { RiskList, RiskTitles, useRisks } from "./risk-list.tsx";
import { SiteList } from "./site-list.tsx";
import { VolumeList } from "./volume-list.tsx";
import { ProjectList } from "./project-list.tsx";

/** A cluster with more nodes opens with the view of its nodes. */
const MAX_OVERVIEW_NODES = 12;
const RECENT_CHANGES = 4;
/** In the order of their keys, from 0. */
export const LENSES = [
  "overview",
  "nodes",
  "services",
  "room",
  "projects",
  "data",
  "sites",
  "risks",
];
const TASK_LENSES = ["nodes", "services", "projects"];

export function ClusterView({ scene, view }: ViewProps & { view: string }): VNode {
  const first = scene.state.nodes.size > MAX_OVERVIEW_NODES ? "nodes" : "overview";
  const lens = LENSES.includes(view) ? view : first;
  const { value: report, error } = useRisks(scene);
  const { state } = scene;
  const timeline = useTimeline(state.nowMs);
  const hasReleases = timeline.entries.some(({ kind }) => kind === "release");
  const area = useBrowserValue(window, "resize", pictureArea);
  const nodes = useMemo(() => [...state.nodes.values()].sort(compareNodes), [state.nodes]);
  const waitingSize = state.byNode.get("")?.find(({ memory }) => memory > 0)?.memory;
  const [size, setSize] = useState(waitingSize ?? 2 ** 30);
  return (
    <main class={lens === "overview" ? lens : ""}>
      {lens === "overview" && <Headline scene={scene} />}
      <section class="words" aria-label="Summary" tabIndex={0}>
        {lens !== "overview" && <Headline scene={scene} />}
        <Problems scene={scene} problems={state.summary.problems} />
        <Notices notices={separateNotices(state.summary)} />
        {timeline.entries.length > 0 && <TimelineList {...timeline} />}
        {report && lens !== "risks" && <RiskTitles report={report} />}
        {state.services.size > 0 && !hasReleases && <RecentChanges state={state} />}
        {state.services.size === 0 && scene.isLive && <FirstSteps />}
      </section>
      <section class="picture" aria-label="Cluster">
        <div class="bar">
          <nav aria-label="Views" class="tabs">
            {LENSES.map((name) => (
              <a href={`#/${name}`} aria-current={name === lens && "page"}>
                {capitalized(name)}
              </a>
            ))}
          </nav>
          {lens === "room" && <SizePicker nodes={nodes} size={size} setSize={setSize} />}
          {TASK_LENSES.includes(lens) && <Legend tasks={state.tasks.values()} />}
        </div>
        {TASK_LENSES.includes(lens) && <WaitingStrip scene={scene} />}
        <PreviewStrip scene={scene} />
        {lens === "room" && <Room scene={scene} nodes={nodes} area={area} size={size} />}
        {lens === "overview" && (
          <Overview scene={scene} nodes={nodes} area={area} timeline={timeline} />
        )}
        {lens === "services" && <ServiceList scene={scene} />}
        {lens === "projects" && <ProjectList scene={scene} />}
        {lens === "nodes" && <NodeGrid scene={scene} nodes={nodes} area={area} />}
        {lens === "data" && <VolumeList scene={scene} />}
        {lens === "sites" && <SiteList scene={scene} />}
        {lens === "risks" && error !== undefined && <p class="warning">{error}</p>}
        {lens === "risks" && report && <RiskList scene={scene} report={report} />}
      </section>
    </main>
  );
}

function FirstSteps(): VNode {
  return (
    <>
      <h2 class="caption">Run a service</h2>
      <Command text="skein service create --name web nginx" />
      <h2 class="caption">Add a machine</h2>
      <Command text="skein node add root@HOST" />
    </>
  );
}

function RecentChanges({ state }: { state: BoardState }): VNode {
  const services = [...state.services.values()].sort(
    (left, right) => right.changedMs - left.changedMs,
  );
  return (
    <>
      <h2 class="caption">Recent changes</h2>
      {services.slice(0, RECENT_CHANGES).map(({ id, name, image, changedMs }) => (
        <a class="change" href={`#/services/${id}`}>
          <span>{ageText(state.nowMs - changedMs)} ago</span> <b>{name}</b>{" "}
          {image.split("/").at(-1)}
        </a>
      ))}
    </>
  );
}
