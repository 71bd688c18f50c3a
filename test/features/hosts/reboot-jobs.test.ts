import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { service, task } from "../../cli/cluster.ts";
import { InstantClock, skein } from "../../cli/run-in-process.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { node } from "./support.ts";

/** Answers every login with the facts of the worker n1. */
const SSH = `#!/bin/sh
printf '\\nskein.%s' hostname=n1 boot=first systemd=yes 'swarm={"NodeID":"n1"}'`;
const JOB = service({ Name: "dump", Mode: { ReplicatedJob: { TotalCompletions: 1 } } });

/**
 * Reboots n1, where a job runs for `jobMs`. The daemon refuses the hold that would stop the node's
 * tasks, which ends the command. `heldAtMs` is the time of that request.
 */
async function rebootDuringJob(
  t: ExecutionContext,
  flags: string,
  jobMs: number,
  routes: object = {},
) {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, "ssh"), SSH, { mode: 0o755 });
  const clock = new InstantClock();
  let heldAtMs: number | undefined;
  const outcome = await skein(`node reboot n1 ${flags}`.split(" "), {
    clock,
    env: { PATH: folder },
    routes: {
      "GET /info": { json: { Swarm: { NodeID: "m1" } } },
      "GET /nodes": { json: [node("m1", "leader"), node("n1", "worker")] },
      "GET /nodes/n1": { json: node("n1", "worker") },
      "GET /networks": { json: [] },
      "GET /services": { json: [JOB] },
      "GET /tasks": () => {
        const state = clock.elapsedMs < jobMs ? "running" : "complete";
        return { json: [task(0, state, { DesiredState: "complete" })] };
      },
      "GET /swarm/unlockkey": { json: { UnlockKey: "" } },
      "POST /swarm/plan": { json: { Tasks: [] } },
      "POST /nodes/n1/update": () => {
        heldAtMs ??= clock.elapsedMs;
        return { status: 403, message: "no holds" };
      },
      ...routes,
    },
  });
  return { ...outcome, heldAtMs };
}

test("node reboot --plan: names a job only while it runs", async (t) => {
  const plan = async (flags: string, jobMs: number): Promise<string> =>
    (await rebootDuringJob(t, flags, jobMs)).stdout;

  t.regex(await plan("--plan", Infinity), /\nn1: reboot; first waits for job dump; /);
  t.regex(await plan("--plan --force", Infinity), /\nn1: reboot; interrupts job dump; /);
  t.regex(await plan("--plan", 0), /\nn1: reboot; no service is down\n/);
});

test("node reboot: stops the node's tasks only after its job has ended", async (t) => {
  const { stdout, heldAtMs = 0 } = await rebootDuringJob(t, "--yes", 20_000);

  t.regex(stdout, /Waiting for its jobs: dump still running\n.*Stopping its tasks/);
  t.true(heldAtMs >= 20_000);
});

test("node reboot: changes nothing if a job outlasts --timeout", async (t) => {
  const { code, stderr, heldAtMs } = await rebootDuringJob(t, "--yes --timeout 10s", Infinity);

  t.deepEqual([code, heldAtMs], [1, undefined]);
  t.regex(stderr, /for its jobs: dump still running\n.*--force/);
});

test("node reboot --force: does not wait for a job", async (t) => {
  t.is((await rebootDuringJob(t, "--yes --force", Infinity)).heldAtMs, 0);
});

test("node reboot: moves a volume to its standby before the hold, and continues if that fails", async (t) => {
  const Standby = {
    NodeID: "m1",
    Hostname: "m1",
    CopiedAt: "2026-01-01T00:00:00Z",
    Volumes: ["data"],
  };
  const volume = {
    Name: "data",
    Copies: [{ NodeID: "n1", Role: "home" }],
    Services: ["db"],
    Standby,
  };

  const { stdout, heldAtMs } = await rebootDuringJob(t, "--yes", 0, {
    "GET /skein/volumes": { json: [volume] },
    "POST /skein/volumes/data/move": { status: 409, message: "m1 is down" },
  });

  t.regex(stdout, /n1: reboot; down for seconds, while moving to the standby: db\n/);
  t.regex(
    stdout,
    /Moving data to the standby on m1\n.*waits for the reboot: .*m1 is down\n.*Stopping its tasks/,
  );
  t.not(heldAtMs, undefined);
});
