import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { manualCommands } from "./manual.ts";
import { provideFirewalls, startFirewalld } from "./packages.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { addressOf } from "../rig/network.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const MESH_PORT = 8000;
const HOST_MODE_PORT = 8001;
/** A program of each host listens here, and no rule opens it. */
const CLOSED_PORT = 8002;

/** Each service has one task per host, on a network of the same name. */
const SERVICES = {
  plain: {
    network: [],
    ports: [`${MESH_PORT}:80`, `mode=host,published=${HOST_MODE_PORT},target=80`],
  },
  internal: { network: ["--internal"], ports: [] },
  encrypted: { network: ["--opt", "encrypted"], ports: [] },
};
type Service = keyof typeof SERVICES;

rigTest("ufw and firewalld: the documented ports suffice, and others stay closed", async (t) => {
  await using cluster = await Cluster.outside({ hosts: 2 });
  const [ufw, firewalld] = [cluster.rig.host(1), cluster.rig.host(2)];
  const outside = createServer((_request, response) => response.end("outside"));
  t.teardown(() => void outside.close());
  await once(outside.listen(0, addressOf(cluster.rig.slot, 254)), "listening");
  const { address, port } = outside.address() as AddressInfo;
  const deployed: Service[] = [];
  const verify = async (stage: string): Promise<void> => {
    const startMs = performance.now();
    await untilNone(stage, () => failures(cluster, deployed, `${address}:${port}`));
    await untilNone(`${stage}: network check`, () => problems(cluster));
    t.log(`${stage}: ${Math.round(performance.now() - startMs)} ms`);
  };
  const deploy = async (...services: Service[]): Promise<void> => {
    for (const service of services) await createService(cluster, service);
    for (const service of services) await cluster.untilRunning(cluster.daemon(1), service, 2);
    deployed.push(...services);
  };
  const closedPortAnswers = (): Promise<(string | undefined)[]> =>
    Promise.all([ufw, firewalld].map((host) => get(`${host.address}:${CLOSED_PORT}`)));

  for (const host of cluster.rig.hosts) {
    await provideFirewalls(host);
    await host.exec(["busybox", "httpd", "-p", String(CLOSED_PORT), "-h", "/proc/sys/kernel"]);
  }
  await until("the port is open", async () => !(await closedPortAnswers()).includes(undefined));
  await firewalld.stopEngine();
  await startFirewalld(firewalld);
  await Promise.all([runManual(ufw, "ufw"), runManual(firewalld, "firewalld")]);
  await firewalld.startEngine();
  await cluster.daemon(1).must("init", "--advertise-addr", ufw.address);
  await cluster.join(cluster.daemon(2), "worker");
  await deploy("plain", "internal");

  await ufw.exec(["ufw", "--force", "enable"]);
  await verify("ufw is enabled after the deployment");
  t.deepEqual(await closedPortAnswers(), [undefined, undefined]);

  await Promise.all([ufw.exec(["ufw", "reload"]), firewalld.exec(["firewall-cmd", "--reload"])]);
  await verify("both are reloaded");

  await ufw.exec(["ufw", "default", "reject", "incoming"]);
  await deploy("encrypted");
  await verify("ufw rejects, and a network is added");
  t.deepEqual(await closedPortAnswers(), [undefined, undefined]);

  // Older engines lose their own isolation rules in a reload.
  await firewalld.exec(["firewall-cmd", "--reload"]);
  await verify("firewalld is reloaded again");
  t.deepEqual(await networksThatReach(cluster, "encrypted"), ["encrypted"]);
});

/** Lists the networks from which the service's task on the host with firewalld answers. */
async function networksThatReach(cluster: Cluster, target: Service): Promise<readonly string[]> {
  const daemon = cluster.daemon(2);
  const inTask = async (service: Service): Promise<string[]> => [
    "exec",
    ...(await cluster.containersOn(daemon, service)),
  ];
  const address = await daemon.host.docker(...(await inTask(target)), "hostname", "-i");
  const script = `timeout 2 wget -Y off -qO- http://${address.trim()}/hostname || true`;
  const sources = {
    plain: await inTask("plain"),
    internal: await inTask("internal"),
    encrypted: await inTask("encrypted"),
    bridge: ["run", "--rm", IMAGE],
  };
  const reaching: string[] = [];
  for (const [network, command] of Object.entries(sources)) {
    const answer = await daemon.host.docker(...command, "sh", "-c", script);
    if (answer.includes("on-h2")) reaching.push(network);
  }
  return reaching;
}

async function runManual(host: Host, heading: string): Promise<void> {
  const env = { NODES: host.address.replace(/\d+$/, "0/24") };
  await host.exec(["sh", "-ec", manualCommands(heading)], { env });
}

async function createService(cluster: Cluster, name: Service): Promise<void> {
  const { network, ports } = SERVICES[name];
  await cluster.daemon(1).must("network", "create", ...network, name);
  await cluster
    .daemon(1)
    .must(
      ...["service", "create", "--detach", "--name", name, "--mode", "global", "--network", name],
      ...ports.flatMap((port) => ["--publish", port]),
      ...["--hostname", "on-{{.Node.Hostname}}", IMAGE, "httpd", "-f", "-h", "/etc"],
    );
}

/** Lists the requests that did not get their expected answers. */
async function failures(
  cluster: Cluster,
  services: readonly Service[],
  outside: string,
): Promise<readonly string[]> {
  const both = ["on-h1", "on-h2"];
  const results = cluster.daemons.flatMap((daemon) => {
    const { host } = daemon;
    const fromTask = async (service: Service, target: string): Promise<string> => {
      const [container = ""] = await cluster.containersOn(daemon, service);
      const script = `for _ in 1 2; do timeout 2 wget -Y off -qO- http://${target}/hostname; done`;
      return (await host.attemptDocker("exec", container, "sh", "-c", script)).stdout;
    };
    const fromOutside = async (port: number): Promise<string> =>
      [await get(`${host.address}:${port}`), await get(`${host.address}:${port}`)].join();
    const requests: (readonly [string, Promise<string>, readonly string[]])[] = [
      // Two requests to a virtual IP reach both tasks.
      ...services.map((name) => [`${name} by name`, fromTask(name, name), both] as const),
      ["outbound", fromTask("plain", outside), ["outside"]],
      ["mesh port", fromOutside(MESH_PORT), both],
      ["host-mode port", fromOutside(HOST_MODE_PORT), [`on-${host.name}`]],
    ];
    return requests.map(async ([what, request, expected]) => {
      const answers = await request;
      const isComplete = expected.every((each) => answers.includes(each));
      return isComplete ? [] : [`${host.name}, ${what}: ${JSON.stringify(answers)}`];
    });
  });
  return (await Promise.all(results)).flat();
}

async function problems(cluster: Cluster): Promise<readonly string[]> {
  const { code, stdout, stderr } = await cluster.daemon(1).skein("network", "check", "--quiet");
  return code === 0 ? [] : [stdout, stderr];
}

async function untilNone(stage: string, list: () => Promise<readonly string[]>): Promise<void> {
  let last: readonly string[] = [];
  await until(stage, async () => (last = await list()).length === 0, { everyMs: 500 }).catch(
    (error: unknown) => {
      throw new Error([String(error), ...last].join("\n"));
    },
  );
}

function get(target: string): Promise<string | undefined> {
  const request = { headers: { connection: "close" }, signal: AbortSignal.timeout(2000) };
  return fetch(`http://${target}/hostname`, request)
    .then((response) => response.text())
    .catch(() => undefined);
}
