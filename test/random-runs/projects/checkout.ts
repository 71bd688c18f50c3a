/** The services with data. Each mounts its own at `/data`. */
export const WRITERS = ["db", "web"] as const;

/** One state of a project's files. */
export interface Checkout {
  readonly project: string;
  /** The variable `VERSION` of `web` and `migrate`. */
  readonly version: number;
  /** The file has `x-skein: { standby: auto }`. */
  readonly hasLine: boolean;
  /** A path of the host for the uploads, instead of a named volume. The line converts it. */
  readonly directory: string | undefined;
  readonly hasReplica?: boolean;
  readonly migrationFails?: boolean;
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
  return JSON.stringify({
    services: {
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
    },
    volumes: { db: {}, uploads: {}, replica: {} },
    ...(hasLine && { "x-skein": { standby: "auto" } }),
  });
}
