import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

/** Responds with its client's address, and ends half a second after the signal. */
const SERVE =
  "mkdir -p /w/cgi-bin; echo '#!/bin/sh\\necho; echo $$REMOTE_ADDR' >/w/cgi-bin/a; chmod +x /w/cgi-bin/a; " +
  "httpd -h /w; trap 'sleep 0.5; exit' TERM; sleep 9999 & wait";

function server(node: string, { first = "", deploy = "" } = {}): string {
  const placement = `placement: { constraints: [node.hostname==${node}] }`;
  return `image: ${IMAGE}, entrypoint: [sh, -c], command: ["${first}${SERVE}"], deploy: { update_config: { monitor: 200ms }, ${placement}, ${deploy} }`;
}

function check(test: string): string {
  return `healthcheck: { test: "${test}", interval: 500ms, retries: 600 }`;
}

/** Runs scripts in the containers of the project `app`. The result is "" without a container. */
function shellOf(cluster: Cluster) {
  return async (host: number, service: string, script: string): Promise<string> => {
    const daemon = cluster.daemon(host);
    const [id] = await cluster.containersOn(daemon, `app_${service}`);
    if (id === undefined) return "";
    return (await daemon.host.attemptDocker("exec", id, "sh", "-c", script)).stdout.trim();
  };
}

const call = (target: string): string => `timeout 5 wget -qO- http://${target}/cgi-bin/a`;
const lookUp = (name: string, type = "a"): string =>
  `nslookup -type=${type} ${name}. | sed -n '3,$s/^Address: *//p'`;

rigTest("up: peers reach a starting service, while its published port waits", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const [inside, { host }] = [shellOf(cluster), cluster.daemon(1)];
  const folder = await ProjectFolder.create(cluster.daemon(1), "app");
  await folder.write(
    "compose.yaml",
    `services:
  one: { ${server("h1")}, hostname: first, ${check(call("two"))} }
  two: { ${server("h2", { deploy: "endpoint_mode: dnsrr" })}, ${check(call("first"))} }
  web: { ${server("h2")}, ports: ["8080:80"], ${check("test -e /ok")} }`,
  );
  const isPublished = async (): Promise<boolean> => {
    const url = `http://${host.address}:8080/cgi-bin/a`;
    return (await host.attempt(["curl", "-sf", "-m3", "--noproxy", "*", url])).code === 0;
  };

  const up = folder.attempt("skein up");
  await until("web responds", async () => (await inside(1, "one", call("web"))) !== "", {
    withinMs: 120_000,
  });
  t.false(await isPublished());
  t.is(await inside(1, "one", lookUp("tasks.web")), "");

  await inside(2, "web", "touch /ok");
  t.like(await up, { code: 0 });
  await until("the port is published", isPublished);
});

rigTest(
  "up: one replica keeps one address through an update, scaling and a failover",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const inside = shellOf(cluster);
    const folder = await ProjectFolder.create(cluster.daemon(1), "app");
    await folder.write(
      "compose.yaml",
      `services:
  peer: { ${server("h1")} }
  web: { ${server("h2", { first: `${call("peer")} >/first; ` })}, environment: [V=1], depends_on: [peer], ${check(call("127.0.0.1"))} }
  plain: { ${server("h2", { deploy: "endpoint_mode: vip" })} }
networks: { default: { enable_ipv6: true, ipam: { config: [subnet: 10.66.0.0/24, subnet: "fd66::/64"] } } }`,
    );
    await folder.run("skein up");
    const address = await inside(1, "peer", lookUp("web"));
    const peer = await inside(2, "web", lookUp("peer"));
    // httpd shows a mapped IPv4 address on a socket for both families.
    const sourceOf = async (host: number, service: string, script = call(peer)): Promise<string> =>
      (await inside(host, service, script)).replace(/^\[(?:::ffff:)?|\]$/g, "");
    const assertFirstSource = async (host: number): Promise<void> => {
      const addresses = [address, await inside(1, "peer", lookUp("web", "aaaa"))];
      const source = await sourceOf(host, "web", "cat /first");
      t.true(addresses.includes(source), `${source} is none of ${addresses.join()}`);
    };

    await assertFirstSource(2);
    t.is(await sourceOf(2, "web"), address);
    const peerIpv6 = await inside(2, "web", lookUp("peer", "aaaa"));
    t.is(
      await sourceOf(2, "web", call(`[${peerIpv6}]`)),
      await inside(1, "peer", lookUp("web", "aaaa")),
    );
    t.is(await sourceOf(2, "plain"), await inside(1, "peer", lookUp("tasks.plain")));

    const loop = `until [ -e /stop ]; do ${call(address)} >/dev/null && echo ok || echo lost; sleep 0.05; done`;
    await inside(1, "peer", `(${loop}) >/requests 2>&1 &`);
    await folder.replace("compose.yaml", "V=1", "V=2");
    await folder.run("skein up");
    await assertFirstSource(2);
    await folder.run("skein service scale app_web=2");
    await until(
      "replicas have their own addresses",
      async () => (await sourceOf(2, "web")) !== address,
    );
    await folder.run("skein service scale app_web=1");
    await until("the address is back", async () => (await sourceOf(2, "web")) === address);
    t.is(await inside(1, "peer", "touch /stop; sort -u /requests"), "ok");

    await folder.run("skein service update --constraint-rm node.hostname==h2 app_web");
    await cluster.rig.network.cut("h2");
    await until("h1 runs web", async () => (await sourceOf(1, "web")) === address, {
      withinMs: 120_000,
    });
    await assertFirstSource(1);
    await until(
      "the address leads there",
      async () => (await sourceOf(1, "peer", call(address))) === peer,
    );
  },
);

rigTest("up: a replica that stops first has its name's address on its interface", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const inside = shellOf(cluster);
  const folder = await ProjectFolder.create(cluster.daemon(1), "app");
  const first = "httpd -p $$(hostname -i):81 -h /etc; ";
  await folder.write(
    "compose.yaml",
    `services:
  peer: { ${server("h1")} }
  db: { ${server("h2", { first })}, environment: [V=1], volumes: [/data], ports: ["8080:81"] }`,
  );
  await folder.run("skein up");
  const address = await inside(1, "peer", lookUp("db"));
  const fetchFrom = async (host: number, target: string): Promise<string> => {
    const curl = ["curl", "-sf", "-m5", "--noproxy", "*", `http://${target}/hostname`];
    return (await cluster.daemon(host).host.attempt(curl)).stdout.trim();
  };
  const answersOf = (target: string): Promise<string> =>
    inside(
      1,
      "peer",
      `for n in 1 2 3 4; do timeout 5 wget -qO- ${target}/hostname; done | sort -u`,
    );
  const hostname = await inside(2, "db", "hostname");
  const assertOneAddress = async (): Promise<void> => {
    t.is(await fetchFrom(2, `${address}:81`), hostname);
    t.is(await inside(2, "db", "hostname -i"), address);
    t.is(await inside(2, "db", lookUp("db")), address);
    t.is(await inside(1, "peer", lookUp(hostname)), address);
    t.is(/[\d.]{7,}/.exec(await inside(2, "db", call("peer")))?.[0], address);
    for (const target of ["db:81", "tasks.db:81"]) t.is(await answersOf(target), hostname);
  };

  await assertOneAddress();
  await folder.replace("compose.yaml", "V=1", "V=2");
  await folder.run("skein up");
  await assertOneAddress();

  await folder.run("skein compose scale db=2");
  await until("the name leads to both", async () => (await answersOf("db:81")).includes("\n"));
  t.is(await answersOf(`${address}:81`), hostname);
});
