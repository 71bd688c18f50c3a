import { serverCommand, type Defect } from "./site.ts";

/** The services with data. Each mounts its own at `/data`. */
export const WRITERS = ["db", "web"] as const;
export const CACHES = ["redis", "valkey"] as const;
export const SITE_SERVICES = [...WRITERS, "api", ...CACHES];

/** One state of a project's files. */
export interface Checkout {
  readonly project: string;
  /** The variable `VERSION` of `web`, `api` and `migrate`. */
  readonly version: number;
  /** The file has `x-skein: { standby: auto }`. */
  readonly hasLine: boolean;
  /** A path of the host for the uploads, instead of a named volume. The line converts it. */
  readonly directory: string | undefined;
  readonly hasReplica?: boolean;
  readonly migrationFails?: boolean;
  /** Makes `web` a site, which needs `db` and `api`. That needs this cache. */
  readonly cache: (typeof CACHES)[number] | undefined;
  readonly defects?: Readonly<Partial<Record<"web" | "api", Defect>>>;
}

const SERVICE = {
  image: "app.invalid/app:1",
  restart: "always",
  deploy: { update_config: { monitor: "1s" } },
};

export function composeFileOf(checkout: Checkout): string {
  const { version, hasLine, directory, hasReplica, migrationFails } = checkout;
  const environment = { VERSION: String(version) };
  const replica = { ...SERVICE, volumes: ["replica:/data"], environment: { PRIMARY_HOST: "db" } };
  const services = {
    db: { ...SERVICE, volumes: ["db:/data"] },
    migrate: {
      ...SERVICE,
      environment,
      restart: "no",
      entrypoint: ["sleep", "300", migrationFails ? "1" : "0"],
      depends_on: ["db"],
    },
    web: {
      ...SERVICE,
      image: "app.invalid/web:1",
      environment,
      volumes: [`${directory ?? "uploads"}:/data`],
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    },
    ...(hasReplica && { replica }),
  };
  return JSON.stringify({
    services: withSite(services, checkout),
    volumes: { db: {}, uploads: {}, replica: {} },
    ...(hasLine && { "x-skein": { standby: "auto" } }),
  });
}

function withSite(
  services: { readonly db: object; readonly web: { readonly depends_on: object } },
  { project, version, cache, defects }: Checkout,
): object {
  if (!cache) return services;
  const { db, web } = services;
  const limit = { update_limit: "40s" };
  return {
    ...services,
    db: { ...db, entrypoint: serverCommand([]) },
    [cache]: { ...SERVICE, entrypoint: serverCommand([]) },
    api: {
      ...SERVICE,
      // Without `monitor`, a trial has its full length.
      deploy: {},
      environment: { VERSION: String(version) },
      entrypoint: serverCommand([cache], defects?.api),
      depends_on: [cache],
      "x-skein": limit,
    },
    web: {
      ...web,
      entrypoint: serverCommand(["api", "db"], defects?.web),
      depends_on: { ...web.depends_on, api: { condition: "service_started" } },
      "x-skein": { route: `${project}.internal:80`, ...limit },
    },
  };
}
