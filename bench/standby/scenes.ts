import { importImages, tagOf } from "../../test/e2e/projects/debian-images.ts";
import { ProjectFolder } from "../../test/e2e/projects/project-folder.ts";
import { LAST_RELEASE, releasedClone } from "../../test/e2e/release/builds.ts";
import { Cluster } from "../../test/e2e/skein/cluster.ts";
import { builtIn } from "../../test/e2e/skein/daemon.ts";
import { StandbyScene } from "../../test/e2e/standby/scene.ts";

export const FIXED_RATE = 200;
const SCALE = Number(process.env["SCALE"] ?? 25);

export type Print = (text: string) => void;
type Work<T> = (scene: StandbyScene) => Promise<T>;

export async function baseCheckout(): Promise<string> {
  return process.env["BASE"] ?? (await releasedClone(LAST_RELEASE));
}

/** Runs `work` on a manager and two workers of that build. */
export async function withScene<T>(checkout: string, work: Work<T>): Promise<T> {
  const installation = builtIn(checkout);
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3, installation });
  return await work(new StandbyScene(cluster, 1));
}

export function withPostgres<T>(checkout: string, work: Work<T>): Promise<T> {
  return withScene(checkout, async (scene) => {
    await importImages(scene.cluster.rig.hosts, ["postgres"]);
    return work(scene);
  });
}

export async function deploy(scene: StandbyScene, name: string, project: object): Promise<void> {
  const folder = await ProjectFolder.create(scene.manager, name);
  await folder.write("compose.yaml", JSON.stringify(project));
  await folder.run("skein up");
}

/** Deploys a project with the volume `data`, pgbench's tables in the service `db`, and an idle `client`. */
export async function deployDatabase(
  scene: StandbyScene,
  name: string,
  settings: object,
): Promise<void> {
  const service = (constraint: string, rest: object): object => ({
    image: tagOf("postgres"),
    pull_policy: "never",
    restart: "always",
    environment: { POSTGRES_PASSWORD: "shop", PGPASSWORD: "shop", PGUSER: "postgres" },
    deploy: { placement: { constraints: [constraint] } },
    ...rest,
  });
  const test = ["CMD", "pg_isready", "-h", "127.0.0.1"];
  const services = {
    client: service("node.hostname==h1", { command: ["sleep", "86400"], stop_signal: "SIGKILL" }),
    db: service("node.hostname!=h1", {
      volumes: ["data:/var/lib/postgresql/data"],
      healthcheck: { test, interval: "1s", start_period: "5m" },
      "x-skein": settings,
    }),
  };
  await deploy(scene, name, { services, volumes: { data: {} } });
  await inService(scene, `${name}_db`, `pgbench -iq -s ${SCALE}`);
  if ("standby" in settings) await scene.untilCopied(`${name}_data`);
}

export async function inService(
  { cluster }: StandbyScene,
  name: string,
  script: string,
): Promise<string> {
  for (const daemon of cluster.daemons) {
    const [id] = await cluster.containersOn(daemon, name);
    if (id !== undefined) return daemon.host.docker("exec", id, "sh", "-c", script);
  }
  throw new Error(`${name} does not run`);
}

export function ratio(part: number, whole: number): number {
  return Number((part / whole).toFixed(3));
}
