import type { Clock } from "../../system/clock.ts";
import { CLUSTER_HEADER, NODE_HEADER } from "../../rpc/engine-api/http-client.ts";
import { OLDEST } from "../../rpc/engine-api/version.ts";
import { commonVersion, type LocalEngine } from "../engine/local-engine.ts";
import type { EngineVersions } from "../engine/engine-transport.ts";
import { info } from "./info.ts";
import type { NodeControl, NodeStatus } from "../node-control.ts";
import { SKEIN_COMMIT, SKEIN_VERSION } from "../../base/version.ts";
import { type ApiRequest, json, type ApiResponse, type ApiRoute } from "../http/request.ts";
import { sends, returns, anyObject } from "../description/operation.ts";

interface Deps {
  readonly node: NodeControl;
  readonly clock: Clock;
  readonly engine: LocalEngine | undefined;
}

const PING = {
  path: "/_ping",
  access: "read system",
  summary: "Check that the daemon is running. Headers report the API version and swarm state.",
  answers: sends("The daemon is running.", "text/plain"),
} as const;

export function systemRoutes({ node, clock, engine }: Deps): readonly ApiRoute[] {
  const ping = async ({ caller }: ApiRequest): Promise<ApiResponse> => {
    const versions = await engine?.facts();
    const status = node.status();
    return {
      kind: "text",
      text: "OK",
      headers: {
        "Api-Version": commonVersion(versions),
        ...(versions?.builderVersion !== undefined && {
          "Builder-Version": versions.builderVersion,
        }),
        "Cache-Control": "no-cache, no-store, must-revalidate",
        Pragma: "no-cache",
        Swarm: swarmHeader(status),
        [CLUSTER_HEADER]: status.clusterId,
        [NODE_HEADER]: status.nodeId,
        ...(caller.role !== "admin" && { "Skein-Role": caller.role }),
        ...(caller.stacks && { "Skein-Stacks": caller.stacks.join() }),
      },
    };
  };
  return [
    { ...PING, method: "GET", handle: ping },
    { ...PING, method: "HEAD", handle: ping },
    {
      method: "GET",
      path: "/version",
      access: "read system",
      summary: "Get the versions of the daemon and its engine.",
      answers: returns("The versions.", anyObject),
      handle: async ({ signal }) => json(await version(node, await engine?.facts(), signal)),
    },
    {
      method: "GET",
      path: "/info",
      access: "read system",
      summary: "Get host information and this node's swarm state.",
      answers: returns("System information.", anyObject),
      handle: async ({ signal, caller }) => json(await info(node, clock, signal, caller.role)),
    },
  ];
}

function swarmHeader({ localState, controlAvailable }: NodeStatus): string {
  if (localState !== "active") return localState;
  return controlAvailable ? "active/manager" : "active/worker";
}

type JsonObject = Readonly<Record<string, unknown>>;

/** Builds the `docker version` response, with Skein listed before the engine's components. */
async function version(
  node: NodeControl,
  versions: EngineVersions | undefined,
  signal: AbortSignal,
): Promise<JsonObject> {
  const engine = await node.askEngine("/version", signal);
  const { kernelVersion, architecture } = node.host();
  const apiVersions = { ApiVersion: commonVersion(versions), MinAPIVersion: OLDEST };
  const own = {
    Version: SKEIN_VERSION,
    ...apiVersions,
    GitCommit: SKEIN_COMMIT,
    GoVersion: "",
    Os: "linux",
    Arch: GO_ARCHITECTURES.get(architecture) ?? architecture,
    KernelVersion: kernelVersion,
    BuildTime: "",
  };
  const details = Object.fromEntries(
    Object.entries({ ...own, Experimental: "false" }).filter(([key]) => key !== "Version"),
  );
  const component = { Name: "Skein", Version: SKEIN_VERSION, Details: details };
  if (!engine) return { Platform: { Name: "Skein" }, Components: [component], ...own };
  const components: readonly unknown[] = Array.isArray(engine["Components"])
    ? engine["Components"]
    : [];
  return { ...engine, ...apiVersions, Components: [component, ...components] };
}

const GO_ARCHITECTURES: ReadonlyMap<string, string> = new Map([
  ["x86_64", "amd64"],
  ["aarch64", "arm64"],
]);
