import { render, type VNode } from "preact";
import { App } from "./app.tsx";
import { useLiveState } from "./data/live-state.ts";

function LiveBoard(): VNode {
  const { state, silentMs, error } = useLiveState();
  if (!state) return <main class="loading">{error || "Connecting to the manager…"}</main>;
  return <App state={state} outage={silentMs === undefined ? undefined : { silentMs, error }} />;
}

render(<LiveBoard />, document.body);
