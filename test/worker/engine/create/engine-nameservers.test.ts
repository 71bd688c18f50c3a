import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test, { type ExecutionContext } from "ava";
import {
  readEngineNameservers,
  readEngineSettings,
} from "../../../../src/worker/engine/create/engine-nameservers.ts";

interface Process {
  readonly command: string;
  readonly namespace?: string;
  readonly uid?: number;
  readonly files?: Readonly<Record<string, string>>;
}

/** Lays out the processes like /proc, and returns that directory. */
async function procOf(t: ExecutionContext, processes: readonly Process[]): Promise<string> {
  const proc = await mkdtemp(join(tmpdir(), "proc-"));
  t.teardown(() => rm(proc, { recursive: true }));
  const all: readonly Process[] = [{ command: "skeind" }, ...processes];
  for (const [at, { command, namespace = "host", uid = 0, files }] of all.entries()) {
    const directory = join(proc, at === 0 ? "self" : String(at));
    const args = command.split(" ");
    const status = `Name:\t${args[0]}\nUid:\t${uid}\t${uid}\n`;
    const texts = { comm: `${args[0]}\n`, cmdline: `${args.join("\0")}\0`, status, ...files };
    await mkdir(join(directory, "ns"), { recursive: true });
    await symlink(namespace, join(directory, "ns/net"));
    for (const [path, text] of Object.entries(texts)) {
      await mkdir(dirname(join(directory, path)), { recursive: true });
      await writeFile(join(directory, path), text);
    }
  }
  return proc;
}

async function read(t: ExecutionContext, ...processes: readonly Process[]): Promise<string> {
  const proc = await procOf(t, processes);
  return (await readEngineNameservers(() => Promise.resolve("/data/100.100"), proc)).join(" ");
}

test("readEngineNameservers: reads every form of the flag", async (t) => {
  const command = "dockerd --dns 192.0.2.1 --dns-search 192.0.2.9 --dns=fd00::2,192.0.2.3";
  t.is(await read(t, { command }), "192.0.2.1 fd00::2 192.0.2.3");
});

test("readEngineNameservers: reads the configuration file as the engine sees it", async (t) => {
  const files = {
    "root/etc/docker/daemon.json": '{ "dns": ["192.0.2.1", "192.0.2.2"] }',
    "root/other.json": '{ "dns": ["192.0.2.3"] }',
    "cwd/other.json": '{ "dns": ["192.0.2.4"] }',
    "root/broken.json": '{ "dns": [',
  };
  t.is(await read(t, { command: "dockerd", files }), "192.0.2.1 192.0.2.2");
  t.is(await read(t, { command: "dockerd --config-file /other.json", files }), "192.0.2.3");
  t.is(await read(t, { command: "dockerd --config-file=other.json", files }), "192.0.2.4");
  t.is(await read(t, { command: "dockerd --config-file /broken.json", files }), "");
});

test("readEngineNameservers: ignores other programs, users, namespaces and data roots", async (t) => {
  const others = [
    { command: "docker run --dns 192.0.2.1" },
    { command: "dockerd --dns 192.0.2.2 --data-root /data", uid: 1000 },
    { command: "dockerd --dns 192.0.2.3 --data-root /data", namespace: "container" },
  ];
  t.is(await read(t, ...others), "");
  const engines = ["dockerd --dns 192.0.2.4", "dockerd --dns 192.0.2.5 --data-root /data/"];
  t.is(await read(t, ...others, ...engines.map((command) => ({ command }))), "192.0.2.5");
});

test("readEngineSettings: iptables is on unless a flag or the file switches it off", async (t) => {
  const usesIptables = async (command: string, json = "{}"): Promise<boolean | undefined> => {
    const proc = await procOf(t, [{ command, files: { "root/etc/docker/daemon.json": json } }]);
    return (await readEngineSettings(() => Promise.resolve("/"), proc))?.usesIptables;
  };
  t.true(await usesIptables("dockerd --iptables --ip6tables=false"));
  t.false(await usesIptables("dockerd --iptables=false"));
  t.false(await usesIptables("dockerd", '{ "iptables": false }'));
  t.is(await usesIptables("containerd"), undefined);
});
