import { importCaddy, CADDY_IMAGES } from "../../test/e2e/proxy/caddy-image.ts";
import { ProjectFolder } from "../../test/e2e/projects/project-folder.ts";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import { until } from "../../test/e2e/rig/shell.ts";
import type { Cluster } from "../../test/e2e/skein/cluster.ts";
import type { ProxyStatusJson } from "../../src/features/proxy/json/proxy-json.ts";

const CONCURRENT_UPS = 7;

/** Small sites behind the proxy. Each has a network, a route, two services and a volume. */
export class Projects {
  readonly folders: ProjectFolder[] = [];
  readonly image: string;
  readonly #cluster: Cluster;

  private constructor(cluster: Cluster, image: string) {
    this.#cluster = cluster;
    this.image = image;
  }

  static async on(cluster: Cluster): Promise<Projects> {
    const manager = cluster.daemon(1);
    await importCaddy(
      cluster.daemons.map(({ host }) => host),
      "current",
    );
    // Private names need no ACME server.
    const acme = ["--acme-directory", `https://${manager.host.address}:14000/dir`];
    const image = ["--image", CADDY_IMAGES.current];
    await manager.must("proxy", "enable", "--email", "ops@example.org", ...image, ...acme);
    const pushed = await manager.must("image", "push", IMAGE);
    return new Projects(cluster, pushed.split("\n").at(-1) ?? "");
  }

  /** Deploys further projects, and waits until the proxy has all routes. */
  async growTo(count: number): Promise<void> {
    const manager = this.#cluster.daemon(1);
    const added: ProjectFolder[] = [];
    while (this.folders.length < count) {
      const name = `site${this.folders.length}`;
      const folder = await ProjectFolder.create(manager, name);
      await folder.write("compose.yaml", composeFile(name, this.image));
      this.folders.push(folder);
      added.push(folder);
    }
    const deployRest = async (): Promise<void> => {
      for (let next = added.shift(); next; next = added.shift()) await next.run("skein up -d");
    };
    await Promise.all(Array.from({ length: CONCURRENT_UPS }, deployRest));
    await this.untilRoutes(count);
  }

  async untilRoutes(count: number): Promise<void> {
    const manager = this.#cluster.daemon(1);
    const isSettled = async (): Promise<boolean> => {
      const status = await manager.read<ProxyStatusJson>("/skein/proxy");
      return status.State === "running" && status.Routes.length === count;
    };
    await until("the proxy has all routes", isSettled, { withinMs: 180_000, everyMs: 1000 });
  }
}

function composeFile(name: string, image: string): string {
  const service = { image, init: true, restart: "always", command: ["httpd", "-f", "-p", "80"] };
  return JSON.stringify({
    services: {
      web: { ...service, "x-skein": { route: `${name}.internal:80` } },
      db: { ...service, volumes: ["data:/data"] },
    },
    volumes: { data: {} },
  });
}
