import type { VNode } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { BoardPlan } from "../model/board/details.ts";
import type { BoardTask } from "../model/board/messages.ts";
import type { BoardState } from "../model/board/state.ts";
import { ClusterView, LENSES } from "./cluster/cluster-view.tsx";
import { useBrowserValue } from "./data/hooks.ts";
import type { Scene, ViewProps } from "./data/scene.ts";
import { NodeView } from "./details/node-view.tsx";
import { ServiceView } from "./details/service-view.tsx";
import { Header, OutageBanner, type Outage } from "./parts/header.tsx";
import { ShellDialog } from "./parts/shell-dialog.tsx";

const KEY_ROUTES = new Map([
  ...LENSES.map((name, at) => [String(at), `#/${name}`] as const),
  ["Escape", "#/"],
]);

export function App({ state, outage }: { state: BoardState; outage: Outage | undefined }): VNode {
  const hash = useBrowserValue(window, "hashchange", () => location.hash);
  const [, view = "", id = ""] = hash.split("/");
  const [preview, setPreview] = useState<BoardPlan>();
  const [highlightKey, setHighlight] = useState<string>();
  const [shellTask, openShell] = useState<BoardTask>();
  useLayoutEffect(() => {
    setPreview(undefined);
    setHighlight(undefined);
    if (id !== "") scrollTo(0, 0);
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [hash]);
  const { managers, problems, isWritable } = state.summary;
  const isLive = !outage && managers.some(({ isLeader }) => isLeader);
  const highlight = problems.find(({ key }) => key === highlightKey);
  const scene: Scene = {
    state,
    isLive,
    canWrite: isLive && isWritable,
    preview,
    setPreview,
    highlight,
    setHighlight,
    openShell,
  };
  return (
    <div class={isLive ? "app" : "app stale"}>
      <header>
        <Header
          state={state}
          isStale={outage !== undefined}
          subject={(state.nodes.get(id) ?? state.services.get(id))?.name}
        />
        {outage && <OutageBanner state={state} outage={outage} />}
      </header>
      <View key={id} scene={scene} view={view} id={id} />
      {shellTask && (
        <ShellDialog state={state} task={shellTask} onClose={() => openShell(undefined)} />
      )}
    </div>
  );
}

function View({ scene, view, id }: ViewProps & { view: string; id: string }): VNode {
  const node = scene.state.nodes.get(id);
  const service = scene.state.services.get(id);
  if (node) return <NodeView scene={scene} node={node} />;
  if (service) return <ServiceView scene={scene} service={service} />;
  if (id === "") return <ClusterView scene={scene} view={view} />;
  return (
    <main>
      <section class="words">
        <h1>This {view === "nodes" ? "node" : "service"} no longer exists</h1>
        <a href="#/">Back to the cluster</a>
      </section>
    </main>
  );
}

function onKey(event: KeyboardEvent): void {
  const isTyping =
    event.target instanceof Element && event.target.closest("input, dialog") !== null;
  if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
  const route = KEY_ROUTES.get(event.key);
  if (route !== undefined) location.hash = route;
  if (event.key !== "/") return;
  event.preventDefault();
  document.getElementById("find")?.focus();
}
