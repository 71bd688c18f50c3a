import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { InstantClock, skein } from "../../cli/run-in-process.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { node } from "./support.ts";

const APT = ["shutdown", "APT", "APT is installing or removing packages", "block", 0, 70];
const HARMLESS = [
  ["shutdown", "Unattended Upgrades Shutdown", "Stop ongoing upgrades", "delay", 0, 71],
  ["sleep:idle", "player", "Playing", "block", 1000, 72],
  ["shutdown:sleep", "session", "Unsaved files", "block-weak", 1000, 73],
];

interface Host {
  readonly systemd?: number;
  /** Whether apt has its lock, for each call of `busctl` or `systemctl reboot`. The last one stays. */
  readonly locked: readonly boolean[];
  /** The error of a reboot: by default only while apt has its lock. */
  readonly refusal?: string;
  readonly isBroken?: boolean;
}

/** The programs of the worker n1. Its `ssh` runs only the scripts that ask systemd. */
function programsOf({ systemd = 257, locked, refusal = "Access denied", isBroken = false }: Host) {
  const reply = (locks: readonly unknown[]): string =>
    `echo '${JSON.stringify({ type: "a(ssssuu)", data: [locks] })}'`;
  const isLocked = `{ echo >> calls; set -- ${locked.join(" ")}; n=$(($(wc -l < calls)));
    shift $((n < $# ? n - 1 : $# - 1)); $1; }`;
  return {
    ssh: `for line; do :; done
      case $line in
        *"p hostname"*) printf '\\nskein.%s' hostname=n1 boot=first systemd=yes 'swarm={"NodeID":"n1"}' ;;
        *systemctl*) echo Welcome; eval "set -- $line"; PATH=$PWD:$PATH sh -c "$4" ;;
      esac`,
    id: "echo 0",
    busctl: `if ${isLocked}; then ${reply([APT, ...HARMLESS])}; else ${reply(HARMLESS)}; fi`,
    systemctl: `[ "$1" = reboot ] || { echo "systemd ${systemd} (${systemd}.1)"; exit; }
      if ${isBroken} || { [ ${systemd} -ge 257 ] && ${isLocked}; }; then
        echo refused >> events; echo "${refusal}" >&2; exit 1
      fi
      echo reboot >> events`,
  };
}

/** Reboots n1, which never returns. `events` has its hold and the requests for a reboot. */
async function reboot(t: ExecutionContext, host: Host) {
  const folder = temporaryFolder(t);
  const events = join(folder, "events");
  writeFileSync(events, "");
  for (const [name, script] of Object.entries(programsOf(host)))
    writeFileSync(join(folder, name), `#!/bin/sh\ncd '${folder}'\n${script}`, { mode: 0o755 });
  const worker = node("n1", "worker");
  let { Spec } = worker;
  const outcome = await skein("node reboot n1 --yes --timeout 3s".split(" "), {
    clock: new InstantClock(),
    env: { PATH: `${folder}:/usr/bin:/bin` },
    routes: {
      "GET /info": { json: { Swarm: { NodeID: "m1" } } },
      "GET /nodes": { json: [node("m1", "leader"), worker] },
      "GET /nodes/n1": () => ({ json: { ...worker, Spec } }),
      "GET /networks": { json: [] },
      "GET /services": { json: [] },
      "GET /tasks": { json: [] },
      "GET /swarm/unlockkey": { json: { UnlockKey: "" } },
      "POST /swarm/plan": { json: { Tasks: [] } },
      "POST /nodes/n1/update": ({ body }) => {
        Spec = body as typeof Spec;
        writeFileSync(events, "hold\n", { flag: "a" });
        return { json: {} };
      },
    },
  });
  return { ...outcome, events: readFileSync(events, "utf8").split("\n").filter(Boolean) };
}

test("node reboot: stops no task while apt blocks a shutdown", async (t) => {
  const { stderr, events } = await reboot(t, { locked: [true] });

  t.deepEqual(events, []);
  t.regex(stderr, /to allow a reboot: blocked by APT \(APT is installing or removing packages\)\n/);
  t.deepEqual((await reboot(t, { locked: [true, true, false] })).events, ["hold", "reboot"]);
});

test("node reboot: repeats the request if apt has taken its lock after the hold", async (t) => {
  const refusal = "Operation denied due to active block inhibitor";
  for (const host of [
    { locked: [false, true, true, false] },
    { locked: [false, true, false], refusal },
  ])
    t.deepEqual((await reboot(t, host)).events, ["hold", "refused", "reboot"]);
});

test("node reboot: does not repeat a request that fails for another reason", async (t) => {
  const { stderr, events } = await reboot(t, { locked: [false], isBroken: true });

  t.deepEqual(events, ["hold", "refused"]);
  t.regex(stderr, /n1: cannot reboot: Access denied\nn1 stays held/);
});

test("node reboot: ignores the locks of a systemd that lets root pass them", async (t) => {
  t.deepEqual((await reboot(t, { systemd: 255, locked: [true] })).events, ["hold", "reboot"]);
});
