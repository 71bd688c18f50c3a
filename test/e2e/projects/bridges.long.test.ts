import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });

const BASE = {
  image: IMAGE,
  pull_policy: "never",
  restart: "always",
  init: true,
  deploy: { update_config: { monitor: "200ms" } },
};

function serverOf(text: string, more: object = {}): object {
  const command = ["sh", "-c", `echo ${text} >/tmp/index.html; exec httpd -f -h /tmp`];
  return { ...BASE, command, expose: [80], ...more };
}

async function ownHost(): Promise<Host> {
  return (await sharedCluster()).daemon(1).host;
}

async function underCompose(name: string, file: object): Promise<ProjectFolder> {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), name);
  await folder.write("compose.yaml", JSON.stringify(file));
  await folder.run("docker compose up -d");
  return folder;
}

/** Starts a container outside any project. */
async function addNeighbour(name: string, network: string, ...flags: string[]): Promise<void> {
  const host = await ownHost();
  await host.docker("run", "-d", "--init", "--name", name, "--network", network, ...flags, IMAGE);
}

async function untilPage(client: string, name: string, text: string): Promise<void> {
  const host = await ownHost();
  const read = (): Promise<string> =>
    host.docker("exec", client, "timeout", "3", "wget", "-Y", "off", "-qO-", name).catch(String);
  await until(`${client} gets "${text}" from ${name}`, async () => (await read()) === text);
}

rigTest(
  "adoption: a proxy on a shared bridge reaches the site in, under and after Skein",
  async (t) => {
    const host = await ownHost();
    const bridgeId = await host.docker("network", "create", "shared");
    await addNeighbour("gateway", "shared");
    const file = (text: string): object => ({
      services: {
        web: serverOf(text, { networks: ["default", "shared"], ports: ["8120:80"] }),
        db: serverOf("rows"),
      },
      networks: { shared: { external: true } },
    });
    const folder = await underCompose("blog", file("one"));

    t.like(await folder.attempt("skein up --plan"), { code: 2 });
    const { code, stderr } = await folder.attempt("skein up --adopt");

    t.is(code, 0, stderr);
    t.regex(stderr, /network shared is a bridge on h1, so web cannot fail over/);
    for (const name of ["web", "blog-web-1", `${host.address}:8120`])
      await untilPage("gateway", name, "one");
    t.is(await folder.run("skein compose exec -T web wget -Y off -qO- db"), "rows\n");
    t.is(await folder.run("skein compose run --rm -T web wget -Y off -qO- db"), "rows\n");

    const address = await host.docker("exec", "gateway", "sh", "-c", "ping -c1 web | head -1");
    await folder.write("compose.yaml", JSON.stringify(file("two")));
    await folder.run("skein up");
    await untilPage("gateway", /[\d.]{7,}/.exec(address)![0], "two");

    await host.docker("stop", "gateway");
    await folder.run("skein compose stop");
    const { socket } = (await sharedCluster()).daemon(1);
    await folder.run(`docker -H unix://${socket} network prune -f`);
    await folder.run("skein up");
    t.notRegex((await folder.attempt("skein down --to-compose h1")).stderr, /overlay/);
    t.is(await host.docker("network", "inspect", "-f", "{{.Id}}", "shared"), bridgeId);
    await host.docker("start", "gateway");
    await folder.run("docker compose up -d");
    await untilPage("gateway", "web", "two");
    await folder.run("docker compose down --timeout 0");
  },
);

rigTest("adoption: after a failure, Compose serves on the shared bridge again", async (t) => {
  await (await ownHost()).docker("network", "create", "front");
  await addNeighbour("entrance", "front");
  const networks = { default: { name: "front", external: true } };
  const folder = await underCompose("wiki", { services: { app: serverOf("old") }, networks });
  // A slow engine reports the crash after the short watch of `BASE`.
  const app = { ...serverOf("old"), command: ["false"], deploy: {} };
  await folder.write("compose.yaml", JSON.stringify({ services: { app }, networks }));

  t.like(await folder.attempt("skein up --adopt --yes"), { code: 1 });

  await untilPage("entrance", "app", "old");
  t.notRegex(await folder.run("skein network ls"), /wiki/);
  await folder.run("docker compose down --timeout 0");
});

rigTest("adoption: a name on the bridge that hides a service is refused", async (t) => {
  await (await ownHost()).docker("network", "create", "common");
  await addNeighbour("other-db", "common", "--network-alias", "db");
  const folder = await underCompose("hidden", {
    services: { web: serverOf("web", { networks: ["default", "common"] }), db: serverOf("rows") },
    networks: { common: { external: true } },
  });

  const { stdout, stderr } = await folder.attempt("skein up --adopt");

  t.regex(stderr, /service web would reach container other-db instead of service db/);
  t.notRegex(stdout, /Stopping/);
  await folder.run("docker compose down --timeout 0");
});

rigTest(
  "adoption: a neighbour on the project's network is named, and the advice keeps it",
  async (t) => {
    const services = { db: serverOf("rows") };
    const folder = await underCompose("shop", { services });
    await addNeighbour("reports", "shop_default");

    for (const line of ["skein up --plan", "skein up --adopt"]) {
      const { code, stdout, stderr } = await folder.attempt(line);
      t.is(code, 1);
      t.regex(stderr, /also connects reports: .*{ name: shop_default, external: true }/);
      t.notRegex(stdout, /Stopping/);
    }

    const networks = { default: { name: "shop_default", external: true } };
    await folder.write("compose.yaml", JSON.stringify({ services, networks }));
    await folder.run("skein up --adopt");
    await untilPage("reports", "db", "rows");
    await folder.run("skein down");
    t.regex(await folder.run("docker network ls"), /shop_default/);
  },
);
