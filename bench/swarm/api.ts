import { request } from "node:http";

/** Fields that Skein and Docker both return. */
export interface TaskSummary {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly NodeID?: string;
  readonly Status: { readonly State: string };
}
export interface NodeSummary {
  readonly ID: string;
  readonly Description: { readonly Hostname: string };
  readonly Status: { readonly State: string };
  readonly ManagerStatus?: { readonly Leader?: boolean };
}
interface ServiceSummary {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: Readonly<Record<string, unknown>>;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: unknown;
}

/**
 * Sends an API request on a new connection, so that a killed daemon cannot block later requests.
 */
export function call(
  socketPath: string,
  method: string,
  path: string,
  body?: unknown,
  timeoutMs = 1000,
): Promise<ApiResponse | undefined> {
  const text = body === undefined ? "" : JSON.stringify(body);
  return new Promise((resolve) => {
    const headers = {
      "content-type": "application/json",
      "content-length": Buffer.byteLength(text),
    };
    const outgoing = request({ socketPath, method, path, headers, agent: false }, (response) => {
      let answer = "";
      response.setEncoding("utf8").on("data", (part: string) => (answer += part));
      response.on("error", () => resolve(undefined));
      response.on("end", () => resolve({ status: response.statusCode ?? 0, body: parse(answer) }));
    });
    outgoing.setTimeout(timeoutMs, () => outgoing.destroy());
    outgoing.on("error", () => resolve(undefined));
    outgoing.end(text);
  });
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return text;
  }
}

export async function get<T>(socketPath: string, path: string): Promise<T | undefined> {
  const answer = await call(socketPath, "GET", path);
  return answer?.status === 200 ? (answer.body as T) : undefined;
}

export async function createService(
  socketPath: string,
  name: string,
  image: string,
  replicas: number,
): Promise<void> {
  const container = {
    Image: image,
    Args: ["sleep", "100000"],
    StopGracePeriod: 1_000_000_000,
    Init: false,
  };
  const answer = await call(
    socketPath,
    "POST",
    "/services/create",
    {
      Name: name,
      TaskTemplate: { ContainerSpec: container },
      Mode: { Replicated: { Replicas: replicas } },
    },
    20_000,
  );
  if (answer?.status !== 201) throw new Error(`create: ${JSON.stringify(answer)}`);
}

/** Makes one attempt to scale a service. Returns true on success. */
export async function tryScale(
  socketPath: string,
  name: string,
  replicas: number,
): Promise<boolean> {
  const service = await get<ServiceSummary>(socketPath, `/services/${name}`);
  if (!service) return false;
  const spec = { ...service.Spec, Mode: { Replicated: { Replicas: replicas } } };
  const path = `/services/${service.ID}/update?version=${service.Version.Index}`;
  return (await call(socketPath, "POST", path, spec))?.status === 200;
}

export async function removeService(socketPath: string, name: string): Promise<void> {
  await call(socketPath, "DELETE", `/services/${name}`, undefined, 20_000);
}

/** Counts a service's running tasks on ready nodes. Returns undefined if a request fails. */
export async function runningTasks(socketPath: string, name: string): Promise<number | undefined> {
  const filters = encodeURIComponent(
    JSON.stringify({ service: { [name]: true }, "desired-state": { running: true } }),
  );
  const tasks = await get<readonly TaskSummary[]>(socketPath, `/tasks?filters=${filters}`);
  const nodes = await get<readonly NodeSummary[]>(socketPath, "/nodes");
  if (!tasks || !nodes) return undefined;
  const ready = new Set(nodes.filter(({ Status }) => Status.State === "ready").map(({ ID }) => ID));
  return tasks.filter(({ NodeID = "", Status }) => Status.State === "running" && ready.has(NodeID))
    .length;
}

/**
 * Returns the milliseconds until `done` is true. Polls faster than the Docker CLI, for precision.
 */
export async function timeUntil(
  done: () => Promise<boolean>,
  withinMs: number,
  pollMs = 20,
): Promise<number> {
  const from = performance.now();
  while (!(await done())) {
    if (performance.now() - from > withinMs) throw new Error(`not within ${withinMs} ms`);
    await new Promise((wait) => setTimeout(wait, pollMs));
  }
  return performance.now() - from;
}
