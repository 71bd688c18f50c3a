import { appendFileSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import test, { type ExecutionContext } from "ava";
import { start, untilResponse } from "../../node/skeind.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { reservePort } from "../../support/addresses.ts";
import { releasedClone } from "../release/builds.ts";
import { attempt, until } from "../rig/shell.ts";
import { Chat } from "../sick/chat.ts";

const PATIENCE = { withinMs: 60_000, everyMs: 1000 };
const CURRENT = resolve(".");

/** A daemon with the process engine, which can change its release. */
async function openHost(t: ExecutionContext, name: string, first: string) {
  const [state, address] = [join(temporaryFolder(t), "state"), `127.0.0.1:${await reservePort()}`];
  const boot = async (build: string) => {
    const started = start(t, state, "", ["--hostname", name], join(build, "build/bin/skeind.js"));
    await untilResponse(started, "/_ping", ({ status }) => status === 200);
    return started;
  };
  let daemon = await boot(first);
  return {
    state,
    daemon: () => daemon,
    address,
    flags: `--listen-addr ${address} --advertise-addr ${address}`,
    start: async (build: string) => void (daemon = await boot(build)),
    kill: () => (daemon.process.kill("SIGKILL"), daemon.exitCode),
    /** Repeats the command until its output, followed by `exit CODE`, matches. */
    async prints(line: string, pattern = /exit 0$/, build = CURRENT): Promise<string> {
      const program = [process.execPath, join(build, "build/bin/skein.js")];
      let text = "";
      const matches = async (): Promise<boolean> => {
        const args = ["-H", `unix://${daemon.socket}`, ...line.split(" ")];
        const { stdout, stderr, code } = await attempt([...program, ...args]);
        return pattern.test((text = `${stdout}${stderr}exit ${code}`));
      };
      await until(`${line} prints ${pattern}`, matches, PATIENCE).finally(() =>
        t.log(`${name}: ${line}\n${text}`),
      );
      return text;
    },
  };
}

test("mixed releases: status, incidents, alerts and kept logs work, or name the upgrade", async (t) => {
  const released = process.env["BASE"] ?? (await releasedClone("fc10e2b0"));
  const [a, b, c] = await Promise.all([
    openHost(t, "a", released),
    openHost(t, "b", CURRENT),
    openHost(t, "c", CURRENT),
  ]);
  const chat = new Chat();
  t.teardown(() => chat.close());
  const url = await chat.listen("127.0.0.1");
  const echo = (key: string, host: string): string =>
    `service create -d --no-resolve-image --name shop_${key} --label com.docker.stack.namespace=shop --restart-condition none --constraint node.hostname==${host} app echo hello-${key}`;
  await a.prints(`init ${a.flags}`);
  const [token] = (await a.prints("join-token -q manager")).split("\n");
  for (const each of [b, c]) await each.prints(`join ${each.flags} --token ${token!} ${a.address}`);
  await a.prints(echo("one", "a"));
  await b.prints("logs shop_one", /hello-one\nexit 0$/);

  await a.prints("status", /^Nothing is wrong.*neither sites nor projects: upgrade.*exit 0$/s);
  await a.prints("explain shop", /neither sites nor projects: upgrade/);
  await a.prints("explain c", /c is ready/);
  for (const line of ["incidents", `alerts set ${url}`, "logs --purge shop_one"])
    for (const each of [a, b]) await each.prints(line, /upgrade/);
  await a.prints("swarm update --keep-logs 7d", /a ignores skein\.logs\.keep while it leads/);
  await a.prints("logs --events shop_one", /hello-one.*exit 0$/s);
  await b.prints("explain shop", /^project shop/);
  await b.prints("top", /^Nothing is wrong/, released);

  // A current manager leads beside the older one.
  await a.kill();
  await b.prints("incidents", /a stopped answering/);
  await a.start(released);
  await c.prints("incidents", /a works again/);
  await b.prints(`alerts set ${url}`, /not supported by manager a/);
  await b.prints(echo("two", "a"));
  await a.prints("logs shop_two", /hello-two\nexit 0$/, released);
  await untilResponse(c.daemon(), "/skein/logs/shop_two?stdout=1", ({ body }) =>
    String(body).includes("hello-two"),
  );
  await a.kill();
  await c.prints("status", /a is down/);
  await c.prints("logs shop_two", /hello-two/);

  await a.start(CURRENT);
  await a.prints("incidents", /a stopped answering.*a stopped answering/s);
  await a.prints(`alerts set ${url}`);
  t.like(chat.posts[0], { state: "test" });
  await a.prints("service rm shop_two");
  await a.prints("logs shop_two", /hello-two\n.*was removed/);

  // A power cut can leave zeros at the end of a file.
  await Promise.all([a, b, c].map((each) => each.kill()));
  for (const file of readdirSync(join(b.state, "history"), {
    recursive: true,
    withFileTypes: true,
  }))
    if (file.isFile()) appendFileSync(join(file.parentPath, file.name), Buffer.alloc(300));
  await b.start(CURRENT);
  await b.prints("logs shop_two", /hello-two/);
  await b.prints("events --since 1h --until 0s", /shop_two/);
});
