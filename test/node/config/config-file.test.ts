import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { Option } from "commander";
import { parseConfig } from "../../../src/node/config/config-file.ts";
import { daemonCommand, type DaemonOptions } from "../../../src/node/config/daemon-options.ts";

async function load(text: string | Buffer, ...args: string[]): Promise<DaemonOptions | undefined> {
  const folder = mkdtempSync(join(tmpdir(), "skein-config-"));
  const path = join(folder, "skeind.yaml");
  writeFileSync(path, text);
  let options: DaemonOptions | undefined;
  await daemonCommand("0", async (read) => void (options = read))
    .exitOverride()
    .configureOutput({ writeOut: () => undefined })
    .parseAsync(["--config", path, ...args], { from: "user" })
    .finally(() => rmSync(folder, { recursive: true }));
  return options;
}

for (const [text, flags] of [
  ["raft:\n  tick: 20\nlog: { level: warn }", "--raft-tick 20 --log-level warn"],
  ["host: [unix:///a, unix:///b]", "-H unix:///a -H unix:///b"],
  ["host: unix:///a\nlabel:\nraft:", "-H unix:///a"],
  ["label: { v: 1.10, id: 007, gpu: no }", "--label v=1.10 --label id=007 --label gpu=no"],
  ["log: { level: WARN, format: Text }", "--log-level warn --log-format text"],
  ["remote-containers: false", "--no-remote-containers"],
  ["no-remote-containers: yes", "--no-remote-containers"],
] as const) {
  test(`config file: ${JSON.stringify(text)} equals ${flags}`, async (t) => {
    t.deepEqual(await load(text), await load("# empty", ...flags.split(" ")));
  });
}

for (const [text, message] of [
  ["log-levl: info", /:2: unknown option "log-levl": did you mean "log-level"/],
  ["log-level: loud", /:2: log-level "loud" is invalid.*debug/],
  ["raft:\n  tick: 1", /:3: raft-tick "1" is invalid/],
  ["raft-tick: 10\nraft: { tick: 20 }", /:3: raft-tick is already set on line 2/],
  ["raft-heartbeat-ticks: 50", /:2: --raft-election-ticks \d+ must be more/],
  ["label:\n  - a=b\n  - c", /:4: --label "c" must have the form/],
  ["host:\n  - unix:///a\n  - tcp://0.0.0.0:2375", /:4: .*without TLS/],
  ["host: tcp://[::]:2375", /:2: .*without TLS/],
  ["host: tcp://127.0.0.1:99999", /:2: .*tcp:\/\/host:port/],
  ["group: no-such-group", /:2: .*no such group/],
  ["tlsverify: true", /:2: .*must be used together/],
  ["tlsverify: maybe", /:2: tlsverify must be true or false/],
  ["state-dir: ~", /:2: state-dir has no value/],
  ['state-dir: ""', /:2: state-dir has no value/],
  ["state-dir: ~/skein", /:2: state-dir must be a plain path/],
  ["docker-socket: unix:///a", /:2: docker-socket must be a plain path/],
  ["state-dir: package.json", /:2: --state-dir "package.json" is not a directory/],
  ["backup:\n  key-file: k\n  directory: package.json/a", /:4: .*is not a directory/],
  ["backup:\n  keep: 3", /:3: --backup-keep needs --backup-directory/],
  ["hostname: [a, b]", /:2: hostname must be a single value/],
  ["hostname: “a”", /:2: .*typographic/],
  ["hostname: a\nhostname: b", /:3: invalid YAML/],
  ["hostname: a\n---\ngroup: b", /:3: .*only one document/],
  ["log-level=debug", /:2: expected lines/],
  ["config: other.yaml", /:2: unknown option/],
] as const) {
  test(`--check-config: names the faulty line of ${JSON.stringify(text)}`, async (t) => {
    await t.throwsAsync(load(`# comment\n${text}`, "--check-config"), { message });
  });
}

test("--check-config: a valid file does not start the daemon", async (t) => {
  t.is(await load("log-format: text", "--check-config"), undefined);
});

test("config file: a flag overrides the file, even with its default value", async (t) => {
  const text = "log-level: debug\nhost: unix:///file";
  const flags = ["--log-level", "info", "-H", "unix:///flag"];
  t.deepEqual(await load(text, ...flags), await load("", ...flags));
  const options = await load(text, ...flags, "--add-config-hosts");
  t.deepEqual(options?.hosts, ["unix:///flag", "unix:///file"]);
});

test("config file: UTF-16 is read, and Latin-1 is accepted only in comments", async (t) => {
  t.like(await load(Buffer.from("\uFEFFhostname: é\r\n", "utf16le")), { hostname: "é" });
  t.like(await load(Buffer.from("hostname: a # é", "latin1")), { hostname: "a" });
  await t.throwsAsync(load(Buffer.from("hostname: é", "latin1")), { message: /:1: .*UTF-8/ });
});

test("config file: keys and sections are derived from the flag definitions", (t) => {
  const options = [new Option("--cache-size <n>").argParser(Number)];
  t.like(parseConfig("f", "cache: { size: 3 }", options), [{ value: 3, line: 1 }]);
});
