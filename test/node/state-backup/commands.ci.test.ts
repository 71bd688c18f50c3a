import { randomBytes } from "node:crypto";
import { readFileSync, readdirSync, statSync, watch, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "ava";
import { skein, type Outcome, type RunOptions } from "../../cli/run-in-process.ts";
import { address, call, init, start, untilResponse, untilSwarm } from "../skeind.ts";
import { temporaryFolder } from "./support.ts";

const RESTORE = ["restore", "--listen-addr", address, "--advertise-addr", address];
const CONFIGS = 12;

test.serial(
  "skein backup, verify and restore: refusals change nothing, and a killed restore can be repeated",
  async (t) => {
    t.timeout(180_000);
    const [folder, state] = [temporaryFolder(t), temporaryFolder(t)];
    let daemon = start(t, state);
    const run = (args: readonly string[], input = "correct horse"): Promise<Outcome> =>
      skein(args, { host: `unix://${daemon.socket}`, folder, input });
    const refused = async (
      args: readonly string[],
      message: RegExp,
      input?: string,
    ): Promise<void> => {
      const { code, stderr } = await run(args, input);
      t.is(code, 1);
      t.regex(stderr, message);
    };
    await init(daemon);
    for (let at = 0; at < CONFIGS; at++) {
      const Data = randomBytes(400_000).toString("base64");
      await call(daemon, "POST", "/configs/create", { Name: `c${at}`, Data });
    }
    writeFileSync(join(folder, "key"), "correct horse\r\n");
    t.regex((await run(["backup", "good"])).stdout, /1 node, .* 12 configs/);
    t.is(statSync(join(folder, "good")).mode & 0o777, 0o600);
    await refused(["backup", "good"], /too short/, "short");
    await refused(["backup", "key"], /is not a backup file/);
    await refused(["backup", "verify", "--key-file", "key"], /name one file/);
    t.regex((await run(["backup", "verify", "--key-file", "key", "good"], "")).stdout, /is intact/);
    t.deepEqual(readdirSync(folder), ["good", "key"]);
    await refused([...RESTORE, "good"], /already part of a swarm/);

    await run(["leave", "--force"]);
    const files = readdirSync(state);
    writeFileSync(join(folder, "cut"), readFileSync(join(folder, "good")).subarray(0, -20));
    await refused([...RESTORE, "--data-path-addr", "missing0", "good"], /from daemon.*data.path/i);
    await refused([...RESTORE, "cut"], /truncated/);
    await refused([...RESTORE, "key"], /not a Skein backup/);
    await refused([...RESTORE, "missing"], /Cannot read the backup/);
    await refused([...RESTORE, "good"], /Wrong passphrase/, "wrong horse");
    await refused(["backup", "good"], /not a swarm manager/);
    await refused(["rejoin", address], /not active in a swarm/);
    t.regex((await run([...RESTORE, "--dry-run", "good"])).stdout, /^Dry run/);
    t.deepEqual(readdirSync(state), files);
    t.notRegex(daemon.stderr, /horse|Y29ycmVjdCBob3Jz|unexpected/);

    const watcher = watch(state, (_, name) => name === "raft" && daemon.process.kill("SIGKILL"));
    await run([...RESTORE, "good"]);
    await daemon.exitCode;
    watcher.close();
    daemon = start(t, state);
    // On a busy machine the kill may arrive after the commit.
    const { LocalNodeState } = await untilSwarm(daemon, () => true);
    if (LocalNodeState !== "active") t.regex((await run([...RESTORE, "good"])).stdout, /^Restored/);
    const listed = await untilResponse(daemon, "/configs", ({ status }) => status === 200);
    t.is((listed.body as unknown[]).length, CONFIGS);
  },
);

test.serial(
  "node update: on a terminal, asks once before the node of a rehearsal starts the services",
  async (t) => {
    const folder = temporaryFolder(t);
    const daemon = start(t, temporaryFolder(t));
    const run = (line: string, options: RunOptions = {}): Promise<Outcome> =>
      skein(line.split(" "), { host: `unix://${daemon.socket}`, folder, ...options });
    await init(daemon);
    writeFileSync(join(folder, "key"), "correct horse");
    await run("backup --key-file key state");
    await run("leave --force");
    await run(`${RESTORE.join(" ")} --availability drain --key-file key state`);
    await untilResponse(daemon, "/nodes", ({ status }) => status === 200);
    const id = (await run("node ls -q")).stdout.trim();
    const set = (availability: string, input: string): Promise<Outcome> =>
      run(`node update --availability ${availability} ${id}`, { columns: 200, input });

    t.is((await set("pause", "n")).code, 0);
    t.regex((await set("active", "n")).stderr, /real secrets.*Nothing was changed/s);
    t.is((await run("node ls --format {{.Availability}}")).stdout, "Pause\n");
    t.is((await set("active", "y")).code, 0);
    await set("drain", "n");
    t.like(await set("active", "n"), { code: 0, stderr: "" });
  },
);
