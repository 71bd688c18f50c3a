import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import test from "ava";
import {
  call,
  init,
  start,
  untilResponse,
  untilSwarm,
  type ApiResponse,
  type Skeind,
} from "./skeind.ts";

const PASSWORD = "correct-horse";
const AUTH = Buffer.from('{"username":"me","password":"battery-staple"}').toString("base64url");

interface Task {
  readonly ID: string;
  readonly Status: { readonly State: string; readonly ContainerStatus?: { readonly PID: number } };
}

const tasksOf = ({ body }: ApiResponse): readonly Task[] => body as readonly Task[];

/**
 * Lists the files under `path` that contain any of `texts`. Uses grep, which tolerates files that
 * vanish.
 */
function filesWith(path: string, texts: readonly string[]): readonly string[] {
  const patterns = texts.flatMap((text) => ["-e", text]);
  const { stdout } = spawnSync("grep", ["-rlF", ...patterns, path], { encoding: "utf8" });
  return stdout.split("\n").filter((name) => name !== "");
}

async function runningTask(skeind: Skeind): Promise<Task> {
  const isRunning = (answer: ApiResponse): boolean =>
    answer.status === 200 && tasksOf(answer).some(({ Status }) => Status.State === "running");
  const [task, ...others] = tasksOf(await untilResponse(skeind, "/tasks", isRunning));
  if (!task || others.length > 0) throw new Error("There is more than one task");
  return task;
}

test.serial("node: service passwords never appear in files or logs", async (t) => {
  const state = mkdtempSync(join(tmpdir(), "skein-values-"));
  t.teardown(() => rmSync(state, { recursive: true, force: true }));
  const first = start(t, state);
  await init(first);
  const container = { Image: "host", Command: ["sleep", "300"], Env: [`PASSWORD=${PASSWORD}`] };
  const spec = { Name: "web", TaskTemplate: { ContainerSpec: container } };
  const headers = { "x-registry-auth": AUTH };
  const created = await call(first, "POST", "/services/create", spec, headers);
  t.is(created?.status, 201);
  const task = await runningTask(first);
  const values = [PASSWORD, AUTH, "battery-staple"];
  const journaled = (): number =>
    // LevelDB's manifest and its log of compactions keep names of deleted records.
    filesWith(join(state, "tasks"), [task.ID]).filter(
      (file) => !/MANIFEST|LOG/.test(basename(file)),
    ).length;
  await untilResponse(first, "/_ping", () => journaled() > 0);
  t.deepEqual(filesWith(state, values), []);

  // The remedy for a damaged journal: its tasks come from the managers, and keep running.
  first.process.kill("SIGKILL");
  await first.exitCode;
  rmSync(join(state, "tasks"), { recursive: true });
  const second = start(t, state);
  await untilSwarm(second, ({ LocalNodeState }) => LocalNodeState === "active");
  await untilResponse(second, "/_ping", () => journaled() > 0);
  t.deepEqual((await runningTask(second)).Status.ContainerStatus, task.Status.ContainerStatus);

  t.is((await call(second, "DELETE", "/services/web"))?.status, 200);
  await untilResponse(second, "/_ping", () => journaled() === 0);
  t.deepEqual(filesWith(state, values), []);
  for (const { stderr } of [first, second]) {
    t.regex(stderr, /"level":"debug"/);
    t.false(values.some((value) => stderr.includes(value)));
  }
});
