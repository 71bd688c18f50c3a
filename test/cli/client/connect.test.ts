import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { contextName } from "../../../src/cli/client/connect.ts";
import { SshAgent, parseSshHost } from "../../../src/cli/client/remote/ssh.ts";
import { service } from "../cluster.ts";
import { RecordedDaemon } from "../recorded-daemon.ts";
import { skein } from "../run-in-process.ts";
import { openRoleScene } from "../../api/access/scene.ts";

/** Directory that `docker context create prod` uses. */
const ID = "6754af9632a2745e85c293e5aac0863370d9bd3330b9938c00cadfd215227d77";
const META = `/d/contexts/meta/${ID}/meta.json`;
const env = { DOCKER_CONFIG: "/d" };
const meta = (docker: object): string => JSON.stringify({ Name: "prod", Endpoints: { docker } });

for (const [title, flags, variables, isNode, expected] of [
  ["--context overrides SKEIN_HOST", { context: "a" }, { SKEIN_HOST: "h" }, true, "a"],
  [
    "DOCKER_HOST overrides DOCKER_CONTEXT",
    {},
    { DOCKER_HOST: "h", DOCKER_CONTEXT: "b" },
    false,
    "default",
  ],
  ["DOCKER_CONTEXT overrides the current context", {}, { DOCKER_CONTEXT: "b" }, false, "b"],
  ["a workstation uses the current context", {}, {}, false, "prod"],
  ["a node ignores the current context", {}, {}, true, "default"],
] as const) {
  test(`contextName: ${title}`, async (t) => {
    const name = await contextName(flags, {
      env: { ...env, ...variables },
      exists: (path) => path === "/d/config.json" || (isNode && path === "/var/lib/skein"),
      readTextFile: () => Promise.resolve('{"currentContext":"prod"}'),
    });

    t.is(name, expected);
  });
}

test("--context: connects to the context's host", async (t) => {
  await using prod = await new RecordedDaemon({ "GET /services": { json: [] } }).listen();
  const files = { [META]: meta({ Host: prod.host }) };

  t.like(await skein(["-c", "prod", "service", "ls"], { env, files }), { code: 0 });
  t.deepEqual(prod.calls, ["GET /services"]);
});

const Host = "unix:///nonexistent";
for (const [title, files, message] of [
  ["an unknown name", {}, /"prod" not found/],
  ["invalid JSON", { [META]: "{" }, /meta.json is not valid JSON/],
  ["a missing host", { [META]: "null" }, /has no host/],
  ["skip-tls-verify", { [META]: meta({ Host, SkipTLSVerify: true }) }, /not supported/],
  [
    "an incomplete set of TLS files",
    { [META]: meta({ Host }), [`/d/contexts/tls/${ID}/docker/ca.pem`]: "" },
    /docker\/cert.pem: cannot read/,
  ],
] as const) {
  test(`--context: ${title} is an error, and no other daemon is used`, async (t) => {
    const { stderr, daemon } = await skein(["-c", "prod", "service", "ls"], { env, files });

    t.regex(stderr, message);
    t.deepEqual(daemon.calls, []);
  });
}

test("parseSshHost: passes user, port and host as separate arguments", (t) => {
  const target = parseSshHost("ssh://me@[fd00::1]:2222");
  const relay = "docker --host unix:///run/skein/skein.sock system dial-stdio";

  t.deepEqual(target.ok && target.value.args.slice(3), [
    "-l",
    "me",
    "-p",
    "2222",
    "--",
    "fd00::1",
    relay,
  ]);
});

test("parseSshHost: overrides a RemoteCommand of the user's configuration", (t) => {
  const target = parseSshHost("ssh://m1");

  t.true(target.ok && target.value.args.includes("-oRemoteCommand=none"));
});

test("parseSshHost: rejects options, shell syntax and passwords without quoting them", (t) => {
  for (const rest of ["", "-v", "-v@m1", "m1/a;b", "m1/a b", "m1:70000", "me:hunter2@m1"]) {
    const target = parseSshHost(`ssh://${rest}`);

    t.true(!target.ok && !target.error.includes("hunter2"), rest);
  }
});

/** Returns a PATH whose only program is an `ssh` that runs `script`. */
function fakeSsh(t: ExecutionContext, script: string): { PATH: string } {
  const PATH = mkdtempSync(join(tmpdir(), "skein-ssh-"));
  t.teardown(() => rmSync(PATH, { recursive: true }));
  writeFileSync(join(PATH, "ssh"), `#!${process.execPath}\n${script}`, { mode: 0o755 });
  return { PATH };
}

test.serial("ssh: relays reads and writes larger than a pipe buffer", async (t) => {
  const web = service({ Labels: { large: "x".repeat(500_000) } });
  await using remote = await new RecordedDaemon({
    "GET /services/a": { json: web },
    "GET /services/b": { json: web },
    "POST /services/service1/update": { json: {} },
  }).listen();
  const relay = `const path = process.argv.at(-1).split(" ")[2].slice("unix://".length);
    process.stdin.pipe(require("net").connect(path)).pipe(process.stdout);`;
  const outcome = await skein(["service", "scale", "-d", "a=2", "b=3"], {
    host: remote.host.replace("unix://", "ssh://m1"),
    env: fakeSsh(t, relay),
  });

  t.like(outcome, { code: 0, stderr: "" });
  t.like(remote.requests.at(-1)?.body, { Labels: web.Spec.Labels });
});

test.serial("ssh: reports a failed login and a missing client", async (t) => {
  const host = "ssh://m1";
  const denying = fakeSsh(t, 'console.error("Permission denied"); process.exitCode = 255;');
  const denied = await skein(["info"], { host, env: denying });
  const missing = await skein(["info"], { host, env: { PATH: "/nonexistent" } });

  t.is(denied.stderr, "Cannot connect to the Skein daemon at ssh://m1: Permission denied\n");
  t.regex(missing.stderr, /Is an SSH client installed/);
});

test.serial("ssh: a connection closes when ssh exits, so that no request reuses it", async (t) => {
  const connection = new SshAgent("ssh://m1", [], fakeSsh(t, ""), true).createConnection();

  await t.notThrowsAsync(once(connection.resume(), "close"));
});

/** Each login adds a character to the file `ssh.logins`. */
const COUNTING_RELAY = `require("fs").appendFileSync(__filename + ".logins", "x");
  const path = process.argv.at(-1).split(" ")[2].slice("unix://".length);
  process.stdin.pipe(require("net").connect(path)).pipe(process.stdout);`;

test.serial("ssh: many writes share one login, with the role of the socket", async (t) => {
  const { admin, adminSocket, viewerSocket } = await openRoleScene(t);
  const names = Array.from({ length: 20 }, (_, index) => `c${index}`);
  for (const Name of names) await admin("POST /configs/create", { Name, Data: "YQ==" });
  const env = fakeSsh(t, COUNTING_RELAY);
  const remove = (socket: string): ReturnType<typeof skein> =>
    skein(["config", "rm", ...names], { host: `ssh://m1${socket}`, env });

  t.regex((await remove(viewerSocket)).stderr, /a viewer can only read/);
  t.like(await remove(adminSocket), { code: 0, stderr: "" });
  t.is(readFileSync(join(env.PATH, "ssh.logins"), "utf8"), "xx");
});
