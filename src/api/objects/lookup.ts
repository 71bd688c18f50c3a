import {
  makeGetServiceRequest,
  makeListNodesRequest_Filters,
  makeListServicesRequest_Filters,
  makeListTasksRequest_Filters,
  type Node,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { ApiError, badRequest } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";

interface Finder<T> {
  readonly kind: string;
  readonly byId: (id: string) => Promise<T | undefined>;
  readonly byName: (name: string) => Promise<readonly T[]>;
  readonly byPrefix: (prefix: string) => Promise<readonly T[]>;
  /** Describes a match in the error for an ambiguous input. */
  readonly describe?: (object: T) => string;
}

type Match = { readonly names: string[] } | { readonly idPrefixes: string[] };

const MAX_LISTED_MATCHES = 5;

/**
 * Resolves `input` to one object: by id, then by name, then by id prefix. Source: moby
 * daemon/cluster/helpers.go.
 */
export async function lookUp<T>(finder: Finder<T>, input: string): Promise<T> {
  const exact = await finder.byId(input);
  if (exact !== undefined) return exact;
  const named = await finder.byName(input);
  const found = named.length > 0 ? named : await finder.byPrefix(input);
  const [only] = found;
  if (only === undefined) throw new ApiError(404, `${finder.kind} ${input} not found`);
  if (found.length > 1) {
    // Docker's message, followed by the remedy.
    const text = `${finder.kind} ${input} is ambiguous (${found.length} matches found)`;
    const matches = finder.describe && found.slice(0, MAX_LISTED_MATCHES).map(finder.describe);
    return badRequest(matches ? `${text}: use an ID, such as ${matches.join(" or ")}` : text);
  }
  return only;
}

export async function ignoreNotFound<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

export function findService(
  control: ControlCall,
  input: string,
  signal: AbortSignal,
  options: { readonly insertDefaults: boolean } = { insertDefaults: false },
): Promise<Service> {
  const { GetService, ListServices } = ControlService;
  const get = (serviceId: string): Promise<Service | undefined> =>
    ignoreNotFound(
      control(GetService, makeGetServiceRequest({ serviceId, ...options }), signal).then(
        ({ service }) => service,
      ),
    );
  const list = (filters: Match): Promise<readonly Service[]> =>
    control(ListServices, { filters: makeListServicesRequest_Filters(filters) }, signal).then(
      ({ services }) => services,
    );
  // Only GetService inserts defaults, so fetch a listed service again.
  const withDefaults = async (services: readonly Service[]): Promise<readonly Service[]> => {
    const [only] = services;
    if (!options.insertDefaults || only === undefined || services.length > 1) return services;
    const whole = await get(only.id);
    return whole ? [whole] : [];
  };
  return lookUp(
    {
      kind: "service",
      byId: get,
      byName: async (name) => withDefaults(await list({ names: [name] })),
      byPrefix: async (prefix) => withDefaults(await list({ idPrefixes: [prefix] })),
    },
    input,
  );
}

export function findNode(control: ControlCall, input: string, signal: AbortSignal): Promise<Node> {
  const { GetNode, ListNodes } = ControlService;
  const list = (filters: Match): Promise<readonly Node[]> =>
    control(ListNodes, { filters: makeListNodesRequest_Filters(filters) }, signal).then(
      ({ nodes }) => nodes,
    );
  return lookUp(
    {
      kind: "node",
      describe: (node) => `${node.id} (${isDown(node) ? "down" : "not down"})`,
      byId: (nodeId) =>
        ignoreNotFound(control(GetNode, { nodeId }, signal).then(({ node }) => node)),
      byName: (name) => list({ names: [name] }),
      byPrefix: (prefix) => list({ idPrefixes: [prefix] }),
    },
    input,
  );
}

export function findTask(control: ControlCall, input: string, signal: AbortSignal): Promise<Task> {
  const { GetTask, ListTasks } = ControlService;
  const list = (filters: Match): Promise<readonly Task[]> =>
    control(ListTasks, { filters: makeListTasksRequest_Filters(filters) }, signal).then(
      ({ tasks }) => tasks,
    );
  return lookUp(
    {
      kind: "task",
      byId: (taskId) =>
        ignoreNotFound(control(GetTask, { taskId }, signal).then(({ task }) => task)),
      byName: (name) => list({ names: [name] }),
      byPrefix: (prefix) => list({ idPrefixes: [prefix] }),
    },
    input,
  );
}
