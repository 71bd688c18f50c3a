import { get, post, type NodeSummary, type TaskSummary } from "./api.ts";
import type { Daemon } from "./daemons.ts";

const POLL_MS = 25;
const LIMIT_MS = 60_000;

/** Waits until `poll` returns a value. Also returns the elapsed time. */
export async function until<T>(
  description: string,
  poll: () => Promise<T | undefined>,
): Promise<{ readonly value: T; readonly ms: number }> {
  const from = performance.now();
  for (;;) {
    const value = await poll();
    const ms = performance.now() - from;
    if (value !== undefined) return { value, ms };
    if (ms > LIMIT_MS) throw new Error(`Timed out after ${LIMIT_MS / 1000} s: ${description}`);
    await new Promise((wait) => setTimeout(wait, POLL_MS));
  }
}

/** Returns the leader according to `manager`. */
export async function leaderOf(
  manager: Daemon,
  all: readonly Daemon[],
): Promise<Daemon | undefined> {
  const nodes = await get<readonly NodeSummary[]>(manager.socket, "/nodes");
  const leader = nodes?.find((node) => node.ManagerStatus?.Leader === true);
  return all.find(({ name }) => name === leader?.Description.Hostname);
}

/** Counts the running tasks of `service` on live nodes. */
export async function countRunning(
  manager: Daemon,
  service: string,
  dead: readonly Daemon[],
): Promise<number | undefined> {
  const nodes = await get<readonly NodeSummary[]>(manager.socket, "/nodes");
  const filters = encodeURIComponent(
    JSON.stringify({ service: { [service]: true }, "desired-state": { running: true } }),
  );
  const tasks = await get<readonly TaskSummary[]>(manager.socket, `/tasks?filters=${filters}`);
  if (!nodes || !tasks) return undefined;
  const names = new Map(nodes.map((node) => [node.ID, node.Description.Hostname]));
  const deadNames = new Set(dead.map(({ name }) => name));
  return tasks.filter(
    ({ Status, NodeID = "" }) =>
      Status.State === "running" && !deadNames.has(names.get(NodeID) ?? ""),
  ).length;
}

interface ServiceSummary {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly Mode: { readonly Replicated: { readonly Replicas: number } } };
}

/** Makes one attempt to scale a service. Returns true on success. */
export async function tryScale(
  manager: Daemon,
  service: string,
  replicas: number,
): Promise<boolean> {
  const current = await get<ServiceSummary>(manager.socket, `/services/${service}`);
  if (!current) return false;
  const spec = { ...current.Spec, Mode: { Replicated: { Replicas: replicas } } };
  return post(
    manager.socket,
    `/services/${current.ID}/update?version=${current.Version.Index}`,
    spec,
  );
}
