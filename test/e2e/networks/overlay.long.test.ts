import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { makeOverlayPort, makeOverlayService } from "../../../src/model/generated/types.ts";
import type { Task } from "../../../src/model/generated/types.ts";
import { taskName } from "../../../src/model/task/task-name.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { attempt, until } from "../rig/shell.ts";
import { OverlayCluster, type OverlayWorker, type TestNetwork } from "../overlay-cluster.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;

const BACK: TestNetwork = { id: "netback", index: 1 };
const FRONT: TestNetwork = { id: "netfront", index: 2 };
const MESH: TestNetwork = { id: "netmesh", index: 3, ingress: true };
const INTERNAL: TestNetwork = { id: "netclosed", index: 4, internal: true };
const ENCRYPTED: TestNetwork = { id: "netsecret", index: 5, encrypted: true };

const serverCommand = (body: string): string[] => [
  "sh",
  "-c",
  `mkdir -p /tmp/www && echo ${body} > /tmp/www/index.html && exec httpd -f -p 8080 -h /tmp/www`,
];

const inContainer = (worker: OverlayWorker, task: Task, ...command: string[]): Promise<string> =>
  worker.host.docker("exec", taskName(task), ...command);

/** Uses nc, because the image's wget crashes on name lookups. */
const fetchCommand = (url: string): string[] => {
  const { hostname, port } = new URL(url);
  return [
    "sh",
    "-c",
    `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 3 nc ${hostname} ${port} | tail -n 1 | grep .`,
  ];
};

const FETCH = "fetch(process.argv[1]).then(async (got) => console.log(await got.text()))";
const get = (url: string): string[] => ["node", "-e", FETCH, url];

/**
 * Checks that a packet capture shows the plain network's payload but not the encrypted network's.
 */
async function checkEncryption(
  t: ExecutionContext,
  from: OverlayWorker,
  to: OverlayWorker,
  task: Task,
): Promise<void> {
  const file = join(from.host.directory, "capture.pcap");
  const capture = await from.host.spawn(["tcpdump", "-i", "eth0", "-U", "-w", file], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  const ended = once(capture, "exit");
  await once(capture.stderr!, "data"); // tcpdump is now capturing.
  const sendMarker = (marker: string, address: string): Promise<string> =>
    inContainer(
      ...[from, task, "sh", "-c"],
      `printf 'GET /${marker} HTTP/1.0\\r\\n\\r\\n' | timeout 3 nc ${address} 8080`,
    );
  await sendMarker("not-to-be-read", "10.99.5.12");
  await sendMarker("for-all-to-read", "10.99.1.12");
  await until("the capture contains the plaintext marker", async () =>
    (await readFile(file).catch(() => Buffer.of())).includes("for-all-to-read"),
  );
  capture.kill("SIGTERM");
  await ended;
  const captured = await readFile(file);
  t.false(captured.includes("not-to-be-read"));
  t.true(captured.includes("for-all-to-read"));
  // The header of a WireGuard data message, and WireGuard's UDP ports.
  t.true(captured.includes(Buffer.from([4, 0, 0, 0])) && captured.includes(wireGuardPorts));
  t.is(await mtuOf(to, "skv5005"), 1370);
}

/** Source port and destination port 4790. */
const wireGuardPorts = Buffer.from([0x12, 0xb6, 0x12, 0xb6]);

/** Sends unencrypted VXLAN packets for the encrypted network directly to the tunnel's port. */
const PLAINTEXT_SCRIPT = `
const socket = require("node:dgram").createSocket("udp6");
const vxlan = Buffer.from([8, 0, 0, 0, 0, 5005 >> 8, 5005 & 255, 0]);
const frame = Buffer.alloc(60);
frame.set([0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 2, 0x42, 0x0a, 0x63, 5, 99, 8, 6]);
let count = 0;
const timer = setInterval(() => {
  if (++count === 10) return clearInterval(timer), socket.close();
  socket.send(Buffer.concat([vxlan, frame]), 4788, process.argv[1]);
}, 100);`;

/** Returns true if the encrypted network's tunnel on `to` accepts unencrypted frames. */
async function acceptsPlaintext(from: OverlayWorker, to: OverlayWorker): Promise<boolean> {
  const chain = ["inet", `skein_wg_${from.nodeId}`, "output"]; // This chain would drop the frames.
  await from.host.exec(["nft", "flush", "chain", ...chain]);
  for (const [worker, last] of [
    [from, 1],
    [to, 2],
  ] as const) {
    const address = `fd99::${last}/64`;
    await worker.host.exec(["ip", "address", "replace", address, "dev", "eth0", "nodad"]);
  }
  const before = await receivedPackets(to, "skv5005");
  await from.host.exec(["node", "-e", PLAINTEXT_SCRIPT, "fd99::2"]);
  return (await receivedPackets(to, "skv5005")) > before;
}

async function receivedPackets({ host }: OverlayWorker, link: string): Promise<number> {
  return Number(await host.exec(["cat", `/sys/class/net/${link}/statistics/rx_packets`]));
}

async function mtuOf({ host }: OverlayWorker, link: string): Promise<number> {
  return Number(await host.exec(["cat", `/sys/class/net/${link}/mtu`]));
}

rigTest(
  "overlay: containers of three hosts reach each other, by virtual address and through the mesh",
  async (t) => {
    await using rig = await Rig.up({ hosts: 3 });
    const cluster = new OverlayCluster(rig, [BACK, FRONT, MESH, INTERNAL, ENCRYPTED]);
    try {
      await checkOverlay(t, cluster);
    } finally {
      await Promise.all(cluster.workers.map((worker) => worker.stop()));
    }
  },
);

async function checkOverlay(t: ExecutionContext, cluster: OverlayCluster): Promise<void> {
  const { workers } = cluster;
  const [w1, w2, w3] = workers as [OverlayWorker, OverlayWorker, OverlayWorker];
  await cluster.broadcast();
  const webs = [
    await cluster.runTask(w1, "web", [BACK, MESH, ENCRYPTED], serverCommand("one")),
    await cluster.runTask(w2, "web", [BACK, ENCRYPTED, MESH], serverCommand("two")),
    await cluster.runTask(w3, "web", [ENCRYPTED, MESH, BACK], serverCommand("three")),
  ];
  const isolatedTask = await cluster.runTask(w1, "other", [FRONT], ["sleep", "1000"]);
  const inner = [
    await cluster.runTask(w1, "inner", [INTERNAL], ["sleep", "1000"]),
    await cluster.runTask(w2, "inner", [INTERNAL], ["sleep", "1000"]),
  ];
  cluster.publish([
    ...[BACK, ENCRYPTED].map(({ id, index }) =>
      makeOverlayService({
        networkId: id,
        serviceId: "web",
        name: "web",
        virtualAddresses: [`10.99.${index}.101`],
      }),
    ),
    makeOverlayService({
      networkId: MESH.id,
      serviceId: "web",
      name: "web",
      ports: [makeOverlayPort({ protocol: "tcp", published: 8000, target: 8080 })],
    }),
  ]);
  await cluster.broadcast();

  for (const net of [BACK, ENCRYPTED]) {
    // Every pair, by address.
    for (const [index, from] of workers.entries()) {
      for (const [to, word] of [
        [11, "one"],
        [12, "two"],
        [13, "three"],
      ] as const) {
        const url = `http://10.99.${net.index}.${to}:8080/`;
        t.is(
          await inContainer(from, webs[index]!, ...fetchCommand(url)),
          word,
          `${index} to ${url}`,
        );
      }
    }
    // The virtual IP balances over all tasks, from every host.
    for (const [index, from] of workers.entries()) {
      const responses = new Set<string>();
      for (let count = 0; count < 6; count++) {
        const url = `http://10.99.${net.index}.101:8080/`;
        responses.add(await inContainer(from, webs[index]!, ...fetchCommand(url)));
      }
      t.deepEqual([...responses].sort(), ["one", "three", "two"], `from ${from.host.name}`);
    }
  }
  await checkEncryption(t, w1, w2, webs[0]!);
  // The routing mesh works from outside, from each host and over loopback.
  for (const { host } of workers) {
    for (const url of [`http://${host.address}:8000/`, "http://127.0.0.1:8000/"]) {
      const responses = new Set<string>();
      for (let count = 0; count < 6; count++) responses.add((await host.exec(get(url))).trim());
      t.deepEqual([...responses].sort(), ["one", "three", "two"], `${host.name}: ${url}`);
    }
    const outside = new Set<string>();
    for (let count = 0; count < 6; count++)
      outside.add((await attempt(get(`http://${host.address}:8000/`))).stdout.trim());
    t.deepEqual([...outside].sort(), ["one", "three", "two"], `${host.name} from outside`);
  }
  // Networks are isolated from each other, and internal networks from the outside too.
  await t.throwsAsync(inContainer(w1, isolatedTask, ...fetchCommand("http://10.99.1.11:8080/")));
  await t.throwsAsync(inContainer(w1, isolatedTask, ...fetchCommand("http://10.99.1.12:8080/")));
  await inContainer(w1, inner[0]!, "ping", "-c1", "-W2", "10.99.4.16");
  await t.throwsAsync(inContainer(w1, inner[0]!, "ping", "-c1", "-W1", w2.host.address));

  // No repairs so far. A deleted tunnel is recreated, and the repair is counted.
  t.deepEqual(w1.networks.repaired, {});
  await w1.host.exec(["ip", "link", "del", "skv5001"]);
  await w1.host.exec(["nft", "delete", "table", "inet", `skein_${w1.nodeId}`]);
  await w1.host.exec(["ip", "link", "del", `skw${w1.nodeId}`]);
  // Without this table, the encrypted network accepts unencrypted frames.
  // A resync can restore the table before the frames arrive.
  let deletions = 0;
  await until("unencrypted frames are accepted", async () => {
    const { code } = await w2.host.attempt([
      "nft",
      "delete",
      "table",
      "inet",
      `skein_wg_${w2.nodeId}`,
    ]);
    if (code === 0) deletions++;
    return acceptsPlaintext(w3, w2);
  });
  await until(
    "the tunnel is recreated",
    async () => (await w1.host.attempt(["ip", "link", "show", "skv5001"])).code === 0,
    { withinMs: 60_000 },
  );
  await until("the mesh rules are repaired", () => w1.networks.repaired["mesh"] === 1);
  await until(
    "the encryption rules are repaired",
    () => w2.networks.repaired["encryption"] === deletions,
    {
      withinMs: 60_000,
    },
  );
  await until("WireGuard is repaired", () => w1.networks.repaired["encryption"] === 1);
  t.false(await acceptsPlaintext(w3, w2));
  t.is(await inContainer(w1, webs[0]!, ...fetchCommand("http://10.99.5.12:8080/")), "two");
  t.is(await inContainer(w1, webs[0]!, ...fetchCommand("http://10.99.1.12:8080/")), "two");

  // A withdrawn task gets no new connections once the change is applied.
  cluster.withdraw(webs[1]!);
  await cluster.broadcast();
  for (let count = 0; count < 6; count++) {
    t.not((await w3.host.exec(get("http://127.0.0.1:8000/"))).trim(), "two");
  }

  // A service without tasks refuses connections immediately.
  for (const task of webs) cluster.withdraw(task);
  await cluster.broadcast();
  await t.throwsAsync(inContainer(w1, webs[0]!, ...fetchCommand("http://10.99.1.101:8080/")), {
    message: /Connection refused/,
  });

  // Cleanup leaves no links, rules or networks.
  for (const [index, task] of webs.entries()) await workers[index]!.engine.remove(task.id, NEVER);
  await w1.engine.remove(isolatedTask.id, NEVER);
  await w1.engine.remove(inner[0]!.id, NEVER);
  await w2.engine.remove(inner[1]!.id, NEVER);
  for (const worker of workers) {
    await worker.stopSync(); // Otherwise the sync loop would undo `clear`.
    await worker.networks.clear(NEVER);
    t.notRegex(await worker.host.exec(["ip", "link"]), /sk[bvw]/);
    t.notRegex(await worker.host.exec(["nft", "list", "ruleset"]), /skein_|skb/);
    t.regex(
      await worker.host.docker("network", "ls", "--format", "{{.Name}}"),
      /^bridge\nhost\nnone$/,
    );
  }
}
