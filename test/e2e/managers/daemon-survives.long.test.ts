import { constants } from "node:fs";
import { open, readFile, readdir, rename, rm, type FileHandle } from "node:fs/promises";
import { queryFor } from "../../support/dns.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { attempt, run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

// External faults that must not crash the daemon.

const rigTest = await rigTests();

/** Sends a DNS query, and prints whether an answer came within half a second. */
const QUERY_SCRIPT = `
const socket = require("node:dgram").createSocket("udp4");
const finish = (word) => () => { console.log(word); process.exit(); };
socket.on("message", finish("answered"));
socket.send(Buffer.from(process.argv[2], "hex"), 53, process.argv[1]);
setTimeout(finish("silent"), 500);`;

rigTest("nameserver: a query from source port 0 does not crash the daemon", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const daemon = cluster.daemon(1);
  await daemon.must("network", "create", "backend");
  const command = ["--network", "backend", IMAGE, "sleep", "100000"];
  await daemon.must("service", "create", "--name", "web", ...command);
  const [container = ""] = await cluster.containersOn(daemon, "web");
  const format = "{{.State.Pid}} {{index .HostConfig.Dns 0}}";
  const inspection = await daemon.host.docker("inspect", "--format", format, container);
  const [containerPid = "", nameserver = ""] = inspection.split(" ");
  const inside = ["nsenter", "--target", containerPid, "--net"];
  const query = Buffer.from(queryFor("web", 1)).toString("hex");
  const sendQuery = (): Promise<string> =>
    run([...inside, process.execPath, "-e", QUERY_SCRIPT, nameserver, query]);

  await until("queries are answered", async () => (await sendQuery()) === "answered");
  // The kernel never assigns port 0, so an nft rule in the container rewrites the source port.
  const table =
    "add table inet zero; add chain inet zero out { type filter hook output priority 300; }";
  await run([...inside, "nft", `${table}; add rule inet zero out udp dport 53 udp sport set 0`]);
  t.is(await sendQuery(), "silent");
  await run([...inside, "nft", "delete table inet zero"]);

  await until("queries are answered again", async () => (await sendQuery()) === "answered");
});

/** The limit at which a process can open `spare` more files. */
async function limitWithSpare(pid: number, spare: number): Promise<number> {
  const open = new Set((await readdir(`/proc/${pid}/fd`)).map(Number));
  let limit = 0;
  for (let free = 0; free < spare; limit++) if (!open.has(limit)) free++;
  return limit;
}

/** An idle shell starts a program without a new file descriptor in the daemon. */
async function killIdleShells(pid: number): Promise<void> {
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, "utf8");
  for (const child of children.split(" ").filter(Boolean)) await attempt(["kill", "-9", child]);
}

rigTest("daemon: survives running out of file descriptors", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const daemon = cluster.daemon(1);
  const { pid, host } = daemon;
  await daemon.must("network", "create", "backend");
  const command = ["--network", "backend", IMAGE, "sleep", "100000"];
  await daemon.must("service", "create", "--name", "web", ...command);
  const before = await cluster.containersOn(daemon, "web");
  const links = (): Promise<string> => host.exec(["ip", "-o", "link", "show", "type", "vxlan"]);
  const [tunnel = ""] = /skv\w+/.exec(await links()) ?? [];

  const limits = await run(["prlimit", "--pid", String(pid), "--nofile", "--output", "SOFT,HARD"]);
  const [soft = "", hard = ""] = limits.split("\n")[1]?.trim().split(/\s+/) ?? [];
  const limitTo = (count: string): Promise<string> =>
    run(["prlimit", "--pid", String(pid), `--nofile=${count}:${hard}`]);
  await limitTo(String(await limitWithSpare(pid, 2)));
  await host.exec(["ip", "link", "del", tunnel]);
  await until("a program could not be started", async () => {
    await killIdleShells(pid);
    await limitTo(String(await limitWithSpare(pid, 2)));
    return /Cannot run .*EMFILE/.test(daemon.log());
  });
  await Promise.all(Array.from({ length: 50 }, () => daemon.get("/_ping")));
  await limitTo(soft);

  await until("the tunnel is repaired", async () => (await links()).includes(tunnel));
  t.deepEqual(await cluster.containersOn(daemon, "web"), before);
  t.regex(await daemon.must("service", "ls"), /web .* 1\/1/);
});

/** Restarts a daemon with its log redirected to a pipe, and returns the read end. */
async function startWithPipe(daemon: Daemon): Promise<FileHandle> {
  await daemon.kill("SIGTERM");
  const old = `${daemon.logFile}.old`;
  await rename(daemon.logFile, old);
  await run(["mkfifo", daemon.logFile]);
  const pipe = await open(daemon.logFile, constants.O_RDWR | constants.O_NONBLOCK);
  await daemon.start();
  await rm(daemon.logFile);
  await rename(old, daemon.logFile);
  return pipe;
}

rigTest("daemon: a leader with a blocked log pipe keeps serving and stays leader", async (t) => {
  const options = ["--log-level", "debug"];
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3, options });
  const pipes = new Map<Daemon, FileHandle>();
  for (const daemon of cluster.daemons) {
    pipes.set(daemon, await startWithPipe(daemon));
    await cluster.untilReady(3, daemon);
  }
  const leader = await cluster.leader();
  // Each request fails with status 500 and logs its path: 2 MB in total, into a 64 KB pipe.
  const filters = JSON.stringify({ "desired-state": { ["x".repeat(4_000)]: true } });
  const path = `/tasks?filters=${encodeURIComponent(filters)}`;
  for (let count = 0; count < 250; count++) await leader.get(path);
  await leader.must("service", "create", "--name", "web", IMAGE, "sleep", "100000");
  t.is((await cluster.leader([leader])).name, leader.name);

  const pipe = pipes.get(leader)!;
  let text = "";
  await until("the log reports what was dropped", async () => {
    const { buffer, bytesRead } = await pipe.read({ buffer: Buffer.alloc(1 << 16) }).catch(() => ({
      buffer: Buffer.alloc(0),
      bytesRead: 0,
    }));
    text += buffer.toString("utf8", 0, bytesRead);
    return /"count":\d+,"msg":"log lines dropped/.test(text);
  });
  for (const each of pipes.values()) await each.close();
});
