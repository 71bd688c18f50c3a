import test from "ava";
import { coverageOf } from "../../../src/features/backups/core/coverage.ts";
import { homelessFiles } from "../../../src/manager/board/risks/homeless-files.ts";
import { findObstacle } from "../../../src/manager/orchestrator/moves/rebalance.ts";
import {
  Mount_Type,
  TaskState,
  makeDriver,
  makeMount,
  makeMount_VolumeOptions,
  makeService,
  makeVersion,
  type Mount,
} from "../../../src/model/generated/types.ts";
import { patienceMs } from "../../../src/model/labels/service-options.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { mountsNamedVolume } from "../../../src/model/task/named-volumes.ts";
import { awaitsFirstHealth, stableHostnameOf } from "../../../src/model/task/project-habits.ts";
import { sharedStorageOf } from "../../../src/model/task/shared-storage.ts";
import { isOnEveryNode } from "../../../src/model/task/system-paths.ts";
import { nextInPlaceStep } from "../../../src/worker/task/in-place-restart.ts";
import { task as buildTask } from "../../support/build.ts";
import { mounting, withDirectory } from "../../support/volumes.ts";

const { BIND, VOLUME, TMPFS, NPIPE, CLUSTER } = Mount_Type;
const EMPTY = { get: () => undefined, all: () => [] };
const NO_TASKS = { ...EMPTY, ofService: () => [], onNode: () => [], inSlot: () => [] };

function bind(source: string): Mount {
  return makeMount({ type: BIND, source });
}

function volume(source: string, name?: string, options: Record<string, string> = {}): Mount {
  const driverConfig = name === undefined ? undefined : makeDriver({ name, options });
  const volumeOptions = makeMount_VolumeOptions({ driverConfig });
  return makeMount({ type: VOLUME, source, volumeOptions });
}

/** Lists the policies that apply to a project's service with this mount, and a home for /srv/home. */
function policiesOf(mount: Mount): string {
  const base = mounting("app", [], { replicas: 2, labels: { [LABELS.composeService.key]: "app" } });
  const spec = withDirectory(base, "home", "/srv/home", { ...mount, target: "/data" });
  const service = makeService({ id: "s1", spec });
  const failed = buildTask("t1", { state: TaskState.FAILED, slot: 1 });
  const task = { ...failed, spec: spec.task, serviceAnnotations: spec.annotations };
  const view = {
    nodes: { ...EMPTY, byHostname: () => [] },
    services: { get: () => service, all: () => [service] },
    tasks: NO_TASKS,
    clusters: EMPTY,
    homes: EMPTY,
    inventoryOf: () => undefined,
  };
  const restart = nextInPlaceStep({
    task,
    permit: { count: 0, timesMs: [] },
    slotTasks: [],
    externalVolumes: ["by-hand"],
    endedForMs: 0,
    leaderlessForMs: 0,
    wallMs: 0,
  });
  const fate = { service, task, obstacles: [], volumes: [], error: "", delayMs: 0 };
  const updated = { ...task, specVersion: makeVersion({ index: 99 }) };
  return Object.entries({
    patience: patienceMs(service, undefined) > 0,
    writer: sharedStorageOf(spec.task).length > 0,
    health: awaitsFirstHealth(task),
    hostname: stableHostnameOf(task) === stableHostnameOf(updated),
    stays: findObstacle(view, service)?.text.includes("bind mount") === true,
    home: mountsNamedVolume(spec.task),
    shared: restart.kind === "refuse",
    risk: homelessFiles(view, fate).length > 0,
    omitted: coverageOf(view, "").omissions.has("app:/data"),
  })
    .flatMap(([name, applies]) => (applies ? name : []))
    .join(" ");
}

const DATA = "patience writer health hostname stays";
const CASES: readonly [title: string, mount: Mount, writable: string, readOnly: string][] = [
  ["tmpfs", makeMount({ type: TMPFS }), "", ""],
  ["a pipe", makeMount({ type: NPIPE, source: "pipe" }), "stays", "stays"],
  ["a socket", bind("/run/app.sock"), "stays", "stays"],
  ["a socket in a directory", bind("/srv/home/a.sock"), "stays home risk", "stays home"],
  ["/etc/localtime", bind("/etc/localtime"), "hostname", ""],
  ["/etc/timezone", bind("/etc/timezone"), "hostname", ""],
  ["a device", bind("/dev/sdb"), `${DATA} shared`, "stays"],
  ["a path in /var/run", bind("/var/run/app"), `${DATA} shared`, "stays"],
  ["/tmp", bind("/tmp"), `${DATA} shared risk omitted`, "stays"],
  ["/lib/modules", bind("/lib/modules"), `${DATA} shared risk omitted`, "stays"],
  ["a host path", bind("/running"), `${DATA} shared risk omitted`, "stays"],
  ["a directory", bind("/srv/home/db"), `${DATA} home risk`, "stays home"],
  ["a named volume", volume("data"), `${DATA} home risk`, "stays home"],
  ["a volume of the local driver", volume("data", "local"), `${DATA} home risk`, "stays home"],
  ["a volume per slot", volume("d{{.Task.Slot}}"), `${DATA} home risk`, "stays home"],
  ["a volume per task", volume("d{{.Task.ID}}"), `${DATA} risk omitted`, "stays"],
  ["a volume per node", volume("d{{.Node.ID}}"), `${DATA} risk omitted`, "stays"],
  ["an anonymous volume", volume(""), "patience stays risk omitted", "stays"],
  ["an anonymous volume of a plugin", volume("", "ceph"), "patience stays shared omitted", "stays"],
  [
    "a volume with options on its node",
    volume("by-hand"),
    `${DATA} home shared risk`,
    "stays home",
  ],
  ["NFS", volume("data", "local", { type: "nfs" }), `${DATA} shared omitted`, "stays"],
  ["a cluster volume", makeMount({ type: CLUSTER, source: "data" }), `${DATA} shared`, "stays"],
  [
    "a volume that binds a directory",
    volume("data", "local", { o: "bind", device: "/srv/home" }),
    `${DATA} home risk`,
    "stays home",
  ],
  [
    "a volume that binds a host path",
    volume("data", "local", { o: "bind", device: "/mnt" }),
    `${DATA} shared risk omitted`,
    "stays",
  ],
  [
    "a volume that binds a system path",
    volume("data", "local", { o: "bind", device: "/run/a.sock" }),
    `${DATA} shared`,
    "stays",
  ],
];

for (const [title, mount, writable, readOnly] of CASES) {
  test(`mount policies: ${title}, writable and read-only`, (t) => {
    t.is(policiesOf(mount), writable);
    t.is(policiesOf({ ...mount, readonly: true }), readOnly);
  });
}

test("mount policies: up gives no home to the paths that every node has", (t) => {
  const own = "/ /tmp /tmp/.X11-unix/X0 /lib/modules /dev /proc/1 /sys /run/a /var/run /a.sock";
  for (const path of [...own.split(" "), "/etc/localtime", "/etc/timezone"])
    t.true(isOnEveryNode(path, "write"), path);
  for (const path of ["/tmp/a", "/etc", "/devel", "/a.sock/b", "/etc/timezone/a", "/srv/run"])
    t.false(isOnEveryNode(path, "write"), path);
});
