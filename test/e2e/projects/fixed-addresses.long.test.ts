import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { PATIENCE, StandbyScene } from "../standby/scene.ts";
import { importImages, tagOf } from "./debian-images.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const NET = "172.30.0";
const NGINX = `events {} user root; pid /tmp/pid; http { access_log off; server { listen 80; location / { proxy_pass http://${NET}.3; } } }`;
/** Prints the address of the client. */
const WEB =
  "mkdir -p /www/cgi-bin; printf '#!/bin/sh\\necho; echo $$REMOTE_ADDR' >/www/cgi-bin/peer; chmod +x /www/cgi-bin/peer; exec httpd -f -h /www";
const CHECKS: readonly (readonly [string, RegExp])[] = [
  ["nslookup -type=a mail.outside.test.", /192\.0\.2\.25/],
  [`timeout 3 wget -qO- http://${NET}.4/cgi-bin/peer`, /172\.30\.0\.4\b/],
  ["timeout 3 wget -qO- http://web/cgi-bin/peer", /172\.30\.0\.5\b|fd00:30:/],
  ["timeout 3 wget -qO- http://[fd00:30::3]/cgi-bin/peer", /fd00:30:/],
  ["ip -4 address", /172\.30\.0\.5\//],
];

/** Takes the lowest addresses, which tasks and nodes would otherwise get first. */
function project(release: number, deploy = {}): string {
  const at = (last: number, image: string, more: object = {}): object => ({
    image,
    pull_policy: "never",
    restart: "always",
    stop_signal: "SIGKILL",
    environment: { RELEASE: release },
    networks: { default: { ipv4_address: `${NET}.${last}`, ipv6_address: `fd00:30::${last}` } },
    deploy: { ...deploy, update_config: { monitor: "1s" } },
    ...more,
  });
  const start = `echo '${NGINX}' >/tmp/nginx.conf; exec nginx -c /tmp/nginx.conf -g 'daemon off;'`;
  const services = {
    resolver: at(2, tagOf("unbound")),
    web: at(3, IMAGE, { command: ["sh", "-c", WEB] }),
    front: at(4, tagOf("nginx"), { command: ["sh", "-c", start] }),
    client: at(5, IMAGE, { dns: [`${NET}.2`] }),
  };
  const config = [{ subnet: `${NET}.0/24` }, { subnet: "fd00:30::/64" }];
  const options = { "com.docker.network.bridge.name": "br-mail" };
  const network = { enable_ipv6: true, driver_opts: options, ipam: { config } };
  return JSON.stringify({ services, networks: { default: network } });
}

async function untilWorking(folder: ProjectFolder, program = "skein"): Promise<void> {
  for (const [line, expected] of CHECKS) {
    let last = "";
    const works = async (): Promise<boolean> => {
      const { stdout, stderr } = await folder.attempt(`${program} compose exec -T client ${line}`);
      last = stdout + stderr;
      return expected.test(stdout);
    };
    await until(line, works, { ...PATIENCE, withinMs: 90_000 }).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${last}`);
    });
  }
}

rigTest("fixed addresses: they survive an update, a power cut and a restore", async (t) => {
  await useRestic();
  await using cluster = await Cluster.up({ hosts: 4 }, { managers: 1, nodes: 3 });
  const [scene, spare] = [new StandbyScene(cluster, 1), new Daemon(cluster.rig.host(4))];
  const { manager } = scene;
  await importImages(cluster.rig.hosts, ["unbound", "nginx"]);
  const folder = await ProjectFolder.create(manager, "mail");
  await folder.write("compose.yaml", project(1));
  await cluster.rig.host(3).docker("network", "create", "--subnet", `${NET}.0/24`, "old");
  const refused = await folder.attempt("skein up");
  t.regex(refused.stderr, /networks.default.ipam: on h3, subnet 172.30.0.0\/24 contains the route/);
  t.deepEqual([refused.code, await manager.must("service", "ls", "-q")], [1, ""]);
  await cluster.rig.host(3).docker("network", "rm", "old");

  await folder.run("skein up");
  await untilWorking(folder);
  await folder.write(
    "compose.yaml",
    project(2, { placement: { constraints: ["node.hostname!=h1"] } }),
  );
  await folder.run("skein up");
  await untilWorking(folder);
  t.regex(
    (await folder.attempt("skein compose scale web=2")).stderr,
    /cannot have several replicas/,
  );

  const [home = ""] = Object.keys(await cluster.spread(manager, "mail_resolver"));
  await scene.switchOff(scene.daemonOf(home));
  await cluster.untilDown(home, manager);
  await untilWorking(folder);

  const [store, key] = ["store", "key"].map((name) => join(dirname(manager.host.directory), name));
  await mkdir(store!);
  await writeFile(key!, await manager.must("backups", "enable", store!, "--schedule=off"));
  await manager.must("backups", "run");
  for (const daemon of scene.living) await scene.switchOff(daemon);
  await spare.start();
  const from = ["--from", store!, "--key-file", key!];
  await spare.must("restore", ...from, "--advertise-addr", spare.host.address);
  const again = await ProjectFolder.create(spare, "mail");
  await again.write("compose.yaml", project(2));
  await untilWorking(again);
});

rigTest("fixed addresses: they work as under Compose, and an adoption keeps them", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  await importImages(cluster.rig.hosts, ["unbound", "nginx"]);
  const folder = await ProjectFolder.create(cluster.daemon(1), "mail");
  await folder.write("compose.yaml", project(1));
  await folder.run("docker compose up -d");
  await untilWorking(folder, "docker");

  t.log(await folder.run("skein up --adopt --yes"));

  await t.notThrowsAsync(untilWorking(folder));
});
