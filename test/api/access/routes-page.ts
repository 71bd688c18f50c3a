import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { format, resolveConfig } from "prettier";
import { boardRoutes } from "../../../src/api/board/board-routes.ts";
import { EventRing } from "../../../src/api/events/event-ring.ts";
import { engineAccess } from "../../../src/api/access/access.ts";
import type { ApiRoute } from "../../../src/api/http/request.ts";
import { apiRoutes } from "../../../src/api/routes.ts";
import { refusalOf } from "../../../src/model/access/rules/permissions.ts";
import { ROLES, type Role } from "../../../src/model/access/rules/role.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { SoloNode } from "../support/solo-node.ts";
import { withFeatures } from "../support/with-features.ts";

export const PAGE = "docs/reference/role-routes.md";

type Route = Pick<ApiRoute, "method" | "path" | "access">;

const ENGINE_ROUTES = [
  ["GET", "/containers/json"],
  ...["json", "logs", "stats", "top", "archive", "export"].map(
    (each) => ["GET", `/containers/{id}/${each}`] as const,
  ),
  ["POST", "/containers/create"],
  ...["exec", "attach", "kill"].map((each) => ["POST", `/containers/{id}/${each}`] as const),
  ["GET", "/exec/{id}/json"],
  ["POST", "/exec/{id}/start"],
  ["POST", "/exec/{id}/resize"],
  ["GET", "/images/json"],
  ["GET", "/distribution/{name}/json"],
  ["POST", "/build"],
] as const;

export function allRoutes(): readonly Route[] {
  const context = { clock: realClock, entropy: realEntropy, log: SILENT_LOG };
  const node = new SoloNode(context);
  const ring = new EventRing(node, realClock);
  ring.close();
  const board = boardRoutes(context as Parameters<typeof boardRoutes>[0]);
  return [...apiRoutes(withFeatures({ ...context, node }), undefined, ring), ...board];
}

export function engineRoutes(): readonly Route[] {
  return ENGINE_ROUTES.map(([method, path]) => {
    const request = Object.assign(new IncomingMessage(new Socket()), {
      method,
      url: samplePath(path),
    });
    return { method, path, access: engineAccess(request) };
  });
}

export function samplePath(pattern: string): string {
  return pattern.replace(/\{.*?\}/g, "x");
}

export function isAdmitted(role: Role, { method, path, access }: Route): boolean {
  return (
    refusalOf(role, { method, path: samplePath(path), access, isUpgrade: false }) === undefined
  );
}

function cellOf(role: Role, route: Route): string {
  if (!isAdmitted(role, route)) return "no";
  const isOwn = !["GET", "HEAD"].includes(route.method) || / (log|container)$/.test(route.access);
  return role === "deployer" && isOwn ? "own" : "yes";
}

export async function routesPage(): Promise<string> {
  const table = (routes: readonly Route[]): string => {
    const rows = routes.map((route) => [
      `\`${route.method} ${route.path}\``,
      ...ROLES.map((role) => cellOf(role, route)),
    ]);
    const lines = [["route", ...ROLES], ["-", ...ROLES.map(() => "-")], ...rows];
    return lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
  };
  const page = `# Routes by role

The requests that each [role](../operate/access.md) may send; \`npm run docs\` writes this page. "Own" means only for a
[deployer's stacks](deployers.md). Responses to viewers, and to deployers about other stacks, omit the [hidden values](access.md#what-a-viewer-can-do).

## Skein's routes

${table(allRoutes())}

## Routes of the engine

All others need the role \`admin\`.

${table(engineRoutes())}
`;
  return format(page, { ...(await resolveConfig(PAGE)), parser: "markdown" });
}
