import test from "ava";
import {
  Mount_Type,
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  type Task,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { watchTwins } from "../../../src/node/checks/watch-twins.ts";
import { SymptomReporter } from "../../../src/worker/agent/symptom-reporter.ts";
import { RecordedDaemon, type FakeResponse } from "../../cli/recorded-daemon.ts";
import { InstantClock } from "../../cli/run-in-process.ts";
import { RecordingLog } from "../../support/recording-log.ts";

const DATA = "/var/lib/postgresql";

function task({ source = "rows", target = DATA, image = "postgres:18" } = {}): Task {
  const type = source.startsWith("/") ? Mount_Type.BIND : Mount_Type.VOLUME;
  const mounts = [makeMount({ type, source, target })];
  return makeTask({
    slot: 1,
    desiredState: TaskState.RUNNING,
    status: makeTaskStatus({ state: TaskState.RUNNING }),
    serviceAnnotations: makeAnnotations({ name: "shop_db", labels: { [STACK_LABEL]: "shop" } }),
    spec: makeTaskSpec({ container: makeContainerSpec({ image, mounts }) }),
  });
}

function mounts(more: object = {}): object {
  return { Mounts: [{ Name: "rows", Destination: DATA, RW: true, ...more }] };
}

function compose(project: string, service: string, oneoff = "False"): object {
  const labels = Object.entries({ project, service, oneoff });
  return {
    Labels: Object.fromEntries(labels.map(([key, value]) => [`com.docker.compose.${key}`, value])),
  };
}

const RUN = {
  Names: ["/old"],
  Image: "postgres:17",
  Command: "docker-entrypoint.sh postgres",
  State: "running",
  ...mounts(),
};
const OWN = { ...RUN, Names: ["/task"], Labels: { "com.docker.swarm.service.name": "shop_db" } };
const TWIN = { ...RUN, ...compose("shop", "db"), Command: "postgres -c fsync=on" };

/** Returns the report after each of the engine's responses, and the requests. */
async function watch(tasks: readonly Task[], ...responses: readonly FakeResponse[]) {
  const [clock, symptoms, stop] = [
    new InstantClock(),
    new SymptomReporter(),
    new AbortController(),
  ];
  const reports: string[] = [];
  await using engine = await new RecordedDaemon({
    "GET /containers/json": () => responses[reports.length - 1]!,
  }).listen();
  clock.onTick = () => {
    reports.push(symptoms.current.map(({ subject, detail }) => `${detail} of ${subject}`).join());
    if (reports.length > responses.length) stop.abort();
  };
  const dockerSocket = engine.host.slice("unix://".length);
  const log = new RecordingLog();
  await watchTwins({ clock, log, symptoms, dockerSocket, tasks: () => tasks }, stop.signal);
  return { reports: reports.slice(1), requests: engine.requests };
}

const UPLOADS = task({ target: "/uploads", image: "app:1" });
const UPLOADER = { ...TWIN, Image: "app:1", ...mounts({ Destination: "/uploads" }) };
const WAITING = { ...task(), desiredState: TaskState.READY, status: makeTaskStatus() };

for (const [title, writer, container, isTwin] of [
  ["Compose's container of the service", task(), TWIN, true],
  ["one of another project", task(), { ...TWIN, ...compose("old", "db") }, true],
  [
    "one whose tag has moved",
    task(),
    { ...TWIN, ...compose("old", "db"), Image: "sha256:a" },
    true,
  ],
  ["one that restarts", task(), { ...TWIN, State: "restarting" }, true],
  ["one beside a task that waits for its restart", WAITING, TWIN, true],
  [
    "one on the volume of a slot",
    task({ source: "rows{{.Task.Slot}}" }),
    { ...TWIN, ...mounts({ Name: "rows1" }) },
    true,
  ],
  [
    "one on a directory",
    task({ source: "/srv/db/" }),
    { ...TWIN, ...mounts({ Name: "", Source: "/srv/db" }) },
    true,
  ],
  [
    "a database of another name, with the same command",
    task(),
    { ...RUN, ...compose("old", "pg") },
    true,
  ],
  ["docker run with the same command", task(), RUN, true],
  ["the project's own container on uploads", UPLOADS, UPLOADER, true],
  [
    "another project's container on uploads",
    UPLOADS,
    { ...UPLOADER, ...compose("blog", "db") },
    false,
  ],
  ["a stopped container", task(), { ...TWIN, State: "exited" }, false],
  ["a reader", task(), { ...TWIN, ...mounts({ RW: false }) }, false],
  ["the project's own one on a new volume", task(), { ...TWIN, ...mounts({ Name: "new" }) }, true],
  [
    "another project's container with other data",
    task(),
    { ...TWIN, ...compose("old", "db"), ...mounts({ Name: "other" }) },
    false,
  ],
  [
    "a container after the task's end",
    { ...task(), desiredState: TaskState.SHUTDOWN },
    TWIN,
    false,
  ],
  ["a shell of docker run", task(), { ...RUN, Command: "docker-entrypoint.sh bash" }, false],
  ["a shell of compose run", task(), { ...TWIN, ...compose("shop", "db", "True") }, false],
  ["a backup with the database's image", task(), { ...TWIN, ...compose("shop", "backup") }, false],
  [
    "another image with the same command",
    task(),
    { ...RUN, Image: "tool:1", ...mounts({ Destination: "/in" }) },
    false,
  ],
] as const) {
  test(`twins: ${title} is ${isTwin ? "a" : "no"} twin`, async (t) => {
    const { reports } = await watch([writer], { json: [OWN, container] });

    t.deepEqual(reports, [isTwin ? "old of shop_db" : ""]);
  });
}

test("twins: a report outlasts an error of the engine, and ends with the container", async (t) => {
  const failure = { status: 500, message: "busy" };
  const { reports } = await watch([task()], { json: [TWIN] }, failure, { json: [] });

  t.deepEqual(reports, ["old of shop_db", "old of shop_db", ""]);
});

test("twins: the report is bounded, and independent of the engine's order", async (t) => {
  const json = ["f", "e", "d", "c", "b", "a"].map((name) => ({ ...TWIN, Names: [`/${name}`] }));
  const { reports } = await watch([task()], { json });

  t.deepEqual(reports, [["a", "b", "c", "d"].map((name) => `${name} of shop_db`).join()]);
});

test("twins: the engine is asked only for the users of the tasks' data and paths", async (t) => {
  const withData = await watch([task(), task()], { json: [] });
  const without = await watch([task({ source: "/var/run/docker.sock" })], { json: [] });

  t.like(withData.requests, [{ query: { filters: `{"volume":["rows","${DATA}"]}` } }]);
  t.deepEqual(without.requests, []);
});
