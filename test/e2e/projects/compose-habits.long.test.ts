import { writeFile } from "node:fs/promises";
import { ProjectFolder } from "./project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { startRegistry } from "../rig/registry.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: 2 }, { managers: 1, nodes: 2 });

function on(node?: string): string {
  const constraints = node === undefined ? "" : `node.hostname==${node}`;
  return `image: ${IMAGE}, init: true, entrypoint: [sh, -c], deploy: { update_config: { monitor: 200ms }, restart_policy: { delay: 100ms }, placement: { constraints: [${constraints}] } }`;
}

async function project(name: string, services: string): Promise<ProjectFolder> {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), name);
  await folder.write("compose.yaml", `services:${services}`);
  return folder;
}

/** Returns "" if the service has no container on that host. */
async function inside(host: number, service: string, script: string): Promise<string> {
  const cluster = await sharedCluster();
  const daemon = cluster.daemon(host);
  const [id] = await cluster.containersOn(daemon, service);
  if (id === undefined) return "";
  return (await daemon.host.attemptDocker("exec", id, "sh", "-c", script)).stdout.trim();
}

/** A server that responds with its name and the address of its client. */
function reporter(name: string, address = "0.0.0.0"): string {
  const script = `#!/bin/sh\\necho; echo ${name} $$REMOTE_ADDR`;
  return `command: ["mkdir -p /w/cgi-bin; echo '${script}' >/w/cgi-bin/a; chmod +x /w/cgi-bin/a; exec httpd -f -h /w -p ${address}:80"]`;
}

rigTest("up: a service listens on its own name, shares a port, and sees its clients", async (t) => {
  const cluster = await sharedCluster();
  const [h1, h2] = [cluster.daemon(1).host, cluster.daemon(2).host];
  // httpd accepts only a numeric address.
  const ownAddress = "$$(nslookup -type=a own.test | sed -n 's/^Address: //p')";
  const folder = await project(
    "net",
    `
  own.test: { ${on("h2")}, ${reporter("own", ownAddress)}, ports: ["8083:80"], networks: [shop.lan, default] }
  a: { ${on("h1")}, ${reporter("a")}, ports: ["127.0.0.1:8080:80", "8081:80"], networks: [shop.lan] }
  b: { ${on("h2")}, ${reporter("b")}, ports: ["127.0.0.2:8080:80"] }
networks: { shop.lan: { name: a.lan, ipam: { config: [subnet: 10.66.0.0/24] } } }`,
  );
  const get = async (target: string, ...flags: string[]): Promise<string> => {
    const curl = ["curl", "-s", "-m5", "--noproxy", "*", ...flags, `http://${target}/cgi-bin/a`];
    return (await h2.attempt(curl)).stdout.trim();
  };
  await folder.run("skein up");
  await until("own.test responds", async () =>
    (await inside(1, "net_a", "wget -qO- http://own.test/cgi-bin/a")).startsWith("own "),
  );
  t.notRegex(await folder.run("skein compose ps --all"), /failed/i);

  t.is(await get(`${h1.address}:8081`), `a ${h2.address}`);
  for (const address of [h1.address, "127.0.0.1"]) t.regex(await get(`${address}:8083`), /^own /);
  const direct = ["curl", "-s", "-m5", "--noproxy", "*", `http://${h2.address}:8083/cgi-bin/a`];
  t.is((await h1.attempt(direct)).stdout.trim(), `own ${h1.address}`);
  t.regex(await get("127.0.0.1:8080"), /^a /);
  t.regex(await get("127.0.0.2:8080"), /^b /);
  t.deepEqual([await get("127.0.0.3:8080"), await get(`${h1.address}:8080`)], ["", ""]);

  await folder.run("skein service scale net_b=0");
  await until("the address of b is closed", async () => (await get("127.0.0.2:8080")) === "");
  t.regex(await get("127.0.0.1:8080"), /^a /);

  // A client on the LAN whose address lies in the task's overlay.
  await h2.exec(["ip", "address", "add", "10.66.0.200/32", "dev", "lo"]);
  await h1.exec(["ip", "route", "add", "10.66.0.0/16", "via", h2.address]);
  await until("the LAN client gets a response", async () =>
    (await get(`${h1.address}:8081`, "--interface", "10.66.0.200")).startsWith("a "),
  );
});

rigTest("up: a task with data outlasts a slow start and recovery, with one hostname", async (t) => {
  const folder = await project(
    "slow",
    `
  db: { ${on("h2")}, command: ["hostname >>/data/starts; exec sleep 999"], volumes: ["data:/data"], healthcheck: { test: test -e /ok, interval: 500ms, retries: 1 } }
  client: { ${on("h1")}, command: [exec sleep 999] }
volumes: { data: }`,
  );
  const untilExplained = (text: string): Promise<void> =>
    until(text, async () => (await folder.attempt("skein explain slow_db")).stdout.includes(text));
  const up = folder.attempt("skein up --wait-timeout 8");
  await untilExplained("has not passed yet");
  t.is((await up).code, 1);
  t.regex((await folder.attempt("skein up --wait-timeout 2")).stdout, /db .*has not passed yet/);
  const hostname = await inside(2, "slow_db", "touch /ok; hostname");
  await untilExplained("runs 1 of 1");

  // Once it has been healthy, failed checks replace it.
  await inside(2, "slow_db", "rm /ok");
  await untilExplained("has not passed yet");
  const daemon = (await sharedCluster()).daemon(2);
  await daemon.kill();
  await daemon.start();
  await inside(2, "slow_db", "touch /ok");
  await untilExplained("runs 1 of 1");

  t.is(await inside(2, "slow_db", "cat /data/starts"), `${hostname}\n${hostname}`);
  await until("a peer reaches the hostname", async () =>
    (await inside(1, "slow_client", `ping -c1 -W2 ${hostname}`)).includes("1 packets received"),
  );
});

rigTest("up: the engine of Traefik has its services, labelled with their network", async (t) => {
  const idle = "command: [exec sleep 999], labels: [traefik.enable=true]";
  const { host } = (await sharedCluster()).daemon(2);
  const folder = await project(
    "routed",
    `
  git: { ${on()}, ${idle}, ports: ["8082:80"] }
  wiki: { ${on()}, ${idle}, read_only: true }
  proxy: { ${on("h2")}, ${idle}, volumes: ["${host.socketPath}:/var/run/docker.sock:ro"], depends_on: [git, wiki] }`,
  );

  await folder.run("skein up");

  t.is((await host.containerIds({ label: ["traefik.enable"] })).length, 3);
  t.is((await host.containerIds({ label: ["traefik.docker.network=routed_default"] })).length, 1);
  await folder.run("skein down -v");
  t.notRegex(await host.docker("volume", "ls"), /routed/);
});

rigTest("up: a failed pull names --with-registry-auth if the user has a login", async (t) => {
  const registry = await startRegistry((await sharedCluster()).daemon(1).host);
  const folder = await project(
    "private",
    ` { web: { ${on().replace(IMAGE, `${registry}/web`)} } }`,
  );
  const config = { auths: { [registry]: { username: "anna", password: "example" } } };
  await writeFile(`${folder.path}.docker/skein/config.json`, JSON.stringify(config));

  t.regex((await folder.attempt("skein up")).stderr, /logged in .*: add --with-registry-auth/);
});
