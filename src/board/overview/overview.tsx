import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { BoardNode } from "../../model/board/messages.ts";
import type { Period } from "../../model/board/traffic.ts";
import type { Area } from "../cluster/layout.ts";
import { NodeGrid } from "../cluster/node-grid.tsx";
import { NO_TASKS, type ViewProps } from "../data/scene.ts";
import { PeriodPicker } from "../parts/period-picker.tsx";
import { Legend, WaitingStrip } from "../parts/strips.tsx";
import { HostUsage } from "./host-usage.tsx";
import { ProjectCards } from "./project-cards.tsx";
import { SiteCards } from "./site-cards.tsx";
import { TimelineStrip, type TimelineProps } from "./timeline.tsx";

const HOSTS_PX = 420;

interface OverviewProps extends ViewProps {
  readonly nodes: readonly BoardNode[];
  readonly area: Area;
  readonly timeline: TimelineProps;
}

export function Overview({ scene, nodes, area, timeline }: OverviewProps): VNode {
  const [period, setPeriod] = useState<Period>("hour");
  const { summary, tasks, byNode } = scene.state;
  const { sites = [] } = summary;
  return (
    <>
      <div class="bar part">
        <h2>Sites</h2>
        <PeriodPicker period={period} setPeriod={setPeriod} />
      </div>
      {sites.length === 0 && <small>No service has a route or a published port.</small>}
      <SiteCards sites={sites} period={period} />
      <TimelineStrip {...timeline} period={period} />
      <ProjectCards scene={scene} />
      <div class="bar part">
        <h2>Hosts</h2>
        <Legend tasks={tasks.values()} />
      </div>
      {(byNode.get("") ?? NO_TASKS).length > 0 && <WaitingStrip scene={scene} />}
      <NodeGrid scene={scene} nodes={nodes} area={{ ...area, height: HOSTS_PX }} />
      <HostUsage />
    </>
  );
}
