import { readFileSync } from "node:fs";
import test from "ava";
import type { CommandEntry } from "../../src/cli/command.ts";
import { ALIASES, ENTRIES } from "../../src/commands/entries.ts";
import { findCommand, findTarget, isGroup } from "../../src/commands/find-command.ts";
import { allCommands } from "../../tools/cli-reference/render.ts";
import { SKEIN_VERSION } from "../../src/base/version.ts";
import { recorded } from "../cli/recorded-daemon.ts";
import { skein } from "../cli/run-in-process.ts";

test("skein: prints grouped help when run without arguments", async (t) => {
  const { code, stdout, stderr, daemon } = await skein([]);

  t.is(code, 0);
  t.is(stderr, "");
  for (const { name, heading } of ENTRIES) {
    t.regex(stdout, new RegExp(`${heading}[^]*\\n  ${name} +\\S`));
  }
  t.deepEqual(daemon.calls, []);
});

test("skein: suggests the nearest command", async (t) => {
  const top = await skein(["servic", "ls"]);
  const inner = await skein(["service", "lss"]);
  const far = await skein(["frobnicate"]);

  t.is(top.code, 1);
  t.regex(top.stderr, /^skein: unknown command: skein servic\nDid you mean 'skein service'\?/);
  t.regex(
    inner.stderr,
    /^skein: unknown command: skein service lss\nDid you mean 'skein service ls'/,
  );
  t.false(far.stderr.includes("Did you mean"));
});

test("skein: an unknown option exits with 125, like Docker", async (t) => {
  const { code, stderr } = await skein(["--nope", "service", "ls"]);

  t.is(code, 125);
  t.regex(stderr, /^unknown option '--nope'/);
});

test("skein: an unknown flag prints the command's usage", async (t) => {
  const { code, stderr, stdout } = await skein(["service", "scale", "--detahc", "web=1"]);

  t.is(code, 125);
  t.is(stdout, "");
  t.is(
    stderr,
    "unknown flag: --detahc\nDid you mean --detach?\n\n" +
      "Usage:  skein service scale [OPTIONS] SERVICE=REPLICAS [SERVICE=REPLICAS...]\n\n" +
      "Run 'skein service scale --help' for examples and all options\n",
  );
});

for (const [line, message] of [
  ["join-token", "skein: 'skein join-token' requires 1 argument"],
  ["service rm", "skein: 'skein service rm' requires at least 1 argument"],
  ["service ls web", "skein: 'skein service ls' accepts no arguments"],
  ["swarm join", "skein: 'skein swarm join' requires 1 argument"],
] as const) {
  test(`skein: ${line} has the wrong number of arguments`, async (t) => {
    const { code, stderr } = await skein(line.split(" "));

    t.is(code, 1);
    t.is(stderr.split("\n")[0], message);
  });
}

test("skein: a connection error names the host and suggests checking skeind", async (t) => {
  const host = "unix:///nonexistent/skein.sock";
  const { code, stdout, stderr } = await skein(["-H", host, "node", "ls"]);

  t.is(code, 1);
  t.is(stdout, "");
  t.is(stderr, `Cannot connect to the Skein daemon at ${host}. Is skeind running?\n`);
});

test("skein: rejects an invalid host", async (t) => {
  const { code, stderr } = await skein(["node", "ls"], { env: { SKEIN_HOST: "ftp://a" } });

  t.is(code, 1);
  t.regex(stderr, /^invalid host "ftp:\/\/a": use "unix:/);
});

test("skein: negotiates the newest API version that both sides support", async (t) => {
  const routes = { "GET /nodes": { json: [] }, "GET /info": { json: {} } };
  const older = await skein(["node", "ls"], { routes, apiVersion: "1.44" });
  const newer = await skein(["node", "ls"], { routes, apiVersion: "1.99" });

  t.is(older.daemon.requests[0]?.version, "1.44");
  t.is(newer.daemon.requests[0]?.version, "1.51");
});

test("skein: reports plain-text errors and non-JSON responses", async (t) => {
  const plain = await skein(["node", "ls"], {
    routes: { "GET /nodes": { status: 502, text: "bad gateway\n" } },
  });
  const html = await skein(["node", "ls"], { routes: { "GET /nodes": { text: "<html>" } } });

  t.is(plain.stderr, "Error response from daemon: bad gateway\n");
  t.regex(html.stderr, /^Cannot read the daemon's response to GET \/nodes: it is not JSON/);
});

test("skein: an interrupted request exits with 130", async (t) => {
  const { code } = await skein(["service", "ls"], {
    routes: { "GET /services": { json: [] } },
    isInterrupted: true,
  });

  t.is(code, 130);
});

test("version: prints both versions, or only the client's if the daemon is unreachable", async (t) => {
  const server = { Version: "1.2.3", ApiVersion: "1.51", Os: "linux", Arch: "amd64" };
  const both = await skein(["version"], { routes: { "GET /version": { json: server } } });
  const alone = await skein(["-H", "unix:///nonexistent", "version"]);
  const flag = await skein(["--version"]);

  t.regex(
    both.stdout,
    /Client:\n Version: +0[^]*Server:\n Version: +1\.2\.3\n API version: +1\.51/,
  );
  t.is(alone.code, 1);
  t.true(alone.stdout.startsWith("Client:\n"));
  t.is(flag.stdout, `skein version ${SKEIN_VERSION}\n`);
});

test("version: matches package.json", (t) => {
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };

  t.is(SKEIN_VERSION, version);
});

test("info: prints the node's swarm status", async (t) => {
  const routes = { "GET /info": { json: recorded("info") } };
  const pretty = await skein(["info"], { routes });
  const one = await skein(["info", "-f", "{{.Swarm.LocalNodeState}}"], { routes });

  t.regex(
    pretty.stdout,
    /\n Swarm: active\n {2}NodeID: nxy922z12bmu0ucpg25ix5jy5\n {2}Is Manager: true\n/,
  );
  t.regex(pretty.stdout, /\n {2}Manager Addresses:\n {3}10\.88\.3\.1:2377\n/);
  t.is(one.stdout, "active\n");
});

test("help: every command has a summary, examples and links to commands that exist", async (t) => {
  for (const [path, command] of await allCommands()) {
    const { code, stdout } = await skein([...path.split(" ").slice(1), "--help"]);
    t.is(code, 0, path);
    t.true(stdout.includes(`Usage:  ${path} ${command.usage}`), path);
    t.true(stdout.includes(command.summary), path);
    t.true(command.examples.length > 0, path);
    for (const [line] of command.examples) {
      // An example may show a different, follow-up command.
      const found = await findCommand(line.split(" ").slice(1));
      t.truthy(found, line);
      if (!line.includes("'")) t.true(found?.target.prepare(found.line).ok, line);
    }
    for (const link of command.seeAlso ?? [])
      t.truthy(await findCommand(link.split(" ").slice(1)), `${path}: ${link}`);
    for (const textLine of stdout.split("\n").filter((each) => each.startsWith("Usage:"))) {
      t.false(textLine.includes("undefined"));
    }
  }
});

test("help: each list repeats the names and summaries of its commands", async (t) => {
  const check = async (entries: readonly CommandEntry[]): Promise<void> => {
    for (const { load, name, aliases, summary } of entries) {
      const loaded = await load();
      t.like(loaded, { name, summary, ...(aliases && { aliases }) });
      if (isGroup(loaded)) await check(loaded.commands);
    }
  };

  await check(ENTRIES);
});

test("help: lists about 30 commands, the daily ones first, and no alias", async (t) => {
  const names = (await skein([])).stdout.match(/(?<=^ {2})(?!skein)[a-z-]+(?= {2})/gm) ?? [];

  t.is(names.slice(0, 8).join(" "), "up down ps logs exec status explain board");
  t.true(names.length <= 32, "put a rare command into a group");
  t.false(names.some((name) => ALIASES.has(name)));
});

test("skein: every command of 0.3.0 keeps its spelling, also after a global option", async (t) => {
  const released =
    "init,join,join-token,token ls,leave,doctor,up,down,exec,service ls,job ls,compose ps,stack ls," +
    "explain,events,board,top,secret ls,config ls,network ls,proxy ls,cert ls,cert add,image ls," +
    "volume ls,node ls,rebalance,swarm init,upgrade,takeover,handback,backups enable,backups run," +
    "backups ls,backups verify,backups disable,backup FILE,backup verify FILE,restore,rejoin,info," +
    "version,socket take,support dump,completion,ps,logs,scale";
  for (const line of released.split(",").flatMap((each) => [each, `-c prod ${each}`])) {
    const { code, stdout, stderr } = await skein([...line.split(" "), "--help"]);

    t.deepEqual({ code, stderr }, { code: 0, stderr: "" }, line);
    t.regex(stdout, /\nExamples:\n/, line);
  }
});

test("skein: each alias runs the command that it stands for", async (t) => {
  for (const [alias, path] of ALIASES) {
    const found = await findTarget(path.split(" "));

    t.like(found, { path, line: [] });
    t.is((await findTarget([alias]))?.target, found?.target);
  }
});

test("skein backups: a mistyped subcommand is not taken for a file", async (t) => {
  t.regex((await skein(["backups", "rnu"])).stderr, /Did you mean 'skein backups run'/);
});

test("skein: every command with --plan or --dry-run accepts both", async (t) => {
  const planning = (await allCommands()).filter(([, { flags }]) =>
    flags.some(({ name }) => name === "plan" || name === "dry-run"),
  );
  for (const [path, { arity, prepare }] of planning) {
    const operands = Array.from({ length: arity.least }, () => "x");
    for (const flag of ["--plan", "--dry-run"]) t.true(prepare([flag, ...operands]).ok, path);
  }

  t.true(planning.length > 20);
  t.like(await findCommand(["compose", "--dry-run", "up"]), { line: ["--plan=true"] });
});

test("help: --help, -h and the help command print the same text", async (t) => {
  const [first, second, third] = await Promise.all([
    skein(["service", "create", "--help"]),
    skein(["service", "create", "-h"]),
    skein(["help", "service", "create"]),
  ]);

  t.is(first.stdout, second.stdout);
  t.is(first.stdout, third.stdout);
  t.true(first.stdout.includes("\nRolling update:\n"));
  t.deepEqual(first.daemon.calls, []);
});
