import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { exitOf, isTemporary } from "../../../src/worker/engine/engine.ts";
import { containerView, nodeDescription } from "../../../src/worker/engine/docker/docker-views.ts";
import { referenceQuery } from "../../../src/worker/engine/create/image-pulls.ts";
import { JsonView } from "../../../src/worker/engine/json-view.ts";

const EXITS: readonly [exitCode: number, cause: string | undefined, error: string | undefined][] = [
  [0, undefined, undefined],
  [1, undefined, "task: non-zero exit (1)"],
  [137, "out of memory", "task: non-zero exit (137): out of memory"],
  [0, "unhealthy container", "task: unhealthy container"],
];

for (const [exitCode, cause, error] of EXITS) {
  test(`exitOf: describes code ${exitCode}, cause ${cause ?? "unknown"}`, (t) => {
    t.is(exitOf(exitCode, cause).error, error);
  });
}

test("isTemporary: is true only for unavailable and deadlineExceeded", (t) => {
  t.true(isTemporary(new OperationalError("unavailable", "")));
  t.true(isTemporary(new OperationalError("deadlineExceeded", "")));
  t.false(isTemporary(new OperationalError("notFound", "")));
  t.false(isTemporary(new OperationalError("internal", "")));
  t.false(isTemporary(new Error()));
});

const IMAGES: readonly [image: string, expected: object][] = [
  ["busybox", { fromImage: "busybox", tag: "latest" }],
  ["busybox:1", { fromImage: "busybox", tag: "1" }],
  ["host:5000/a/b", { fromImage: "host:5000/a/b", tag: "latest" }],
  ["host:5000/a/b:2", { fromImage: "host:5000/a/b", tag: "2" }],
  ["a:1@sha256:00", { fromImage: "a:1@sha256:00" }],
];

for (const [image, expected] of IMAGES) {
  test(`referenceQuery: parses ${image}`, (t) => {
    t.deepEqual(referenceQuery(image), expected);
  });
}

const STATES: readonly [label: string, state: object, expected: object][] = [
  ["has not started", { StartedAt: "0001-01-01T00:00:00Z" }, { phase: "created", health: "none" }],
  [
    "is running",
    { StartedAt: "2026-01-01T00:00:00Z", Running: true, Health: { Status: "starting" } },
    { phase: "running", health: "starting" },
  ],
  [
    "is paused, which stops its health checks",
    { Running: true, Paused: true, Health: { Status: "unhealthy", FailingStreak: 0 } },
    { phase: "running", health: "starting" },
  ],
  [
    "has failed one check since a pause",
    { Running: true, Health: { Status: "unhealthy", FailingStreak: 1 } },
    { phase: "running", health: "starting" },
  ],
  [
    "has exited",
    { StartedAt: "2026-01-01T00:00:00Z", ExitCode: 3, Error: "broken" },
    { phase: "ended", exitCode: 3, cause: "broken" },
  ],
  [
    "was OOM-killed",
    { StartedAt: "2026-01-01T00:00:00Z", ExitCode: 137, OOMKilled: true },
    { phase: "ended", cause: "out of memory" },
  ],
  [
    "was stopped as unhealthy",
    {
      StartedAt: "2026-01-01T00:00:00Z",
      ExitCode: 137,
      Health: { Status: "unhealthy", FailingStreak: 3 },
    },
    { phase: "ended", cause: "dockerexec: unhealthy container" },
  ],
  [
    "crashed between two health checks",
    {
      StartedAt: "2026-01-01T00:00:00Z",
      ExitCode: 3,
      Health: { Status: "unhealthy", FailingStreak: 0 },
    },
    { phase: "ended", exitCode: 3, cause: undefined },
  ],
];

for (const [label, State, expected] of STATES) {
  test(`containerView: parses a container that ${label}`, (t) => {
    t.like(containerView(new JsonView({ State }), "label"), expected);
  });
}

const managedPlugin = (Name: string, Enabled: boolean, ...Types: readonly string[]): object => ({
  Name,
  Enabled,
  Config: { Interface: { Types } },
});

test("nodeDescription: reads platform, resources, labels and enabled plugins", (t) => {
  const info = {
    Name: "h1",
    Architecture: "x86_64",
    OSType: "linux",
    NCPU: 2,
    MemTotal: 1000,
    ServerVersion: "20.10.24",
    Labels: ["zone=a=b", "ssd"],
    GenericResources: [{ NamedResourceSpec: { Kind: "gpu", Value: "u1" } }],
    Plugins: { Volume: ["local"], Network: ["overlay", "bridge"], Authorization: null },
  };

  const managed = [
    managedPlugin("team/disk:latest", true, "docker.volumedriver/1.0", "docker.logdriver/1.0"),
    managedPlugin("team/off:latest", false, "docker.volumedriver/1.0"),
    managedPlugin("team/auth:latest", true, "docker.authz/1.0"),
  ];

  t.like(nodeDescription(new JsonView(info), new JsonView(managed)), {
    hostname: "h1",
    platform: { architecture: "x86_64", os: "linux" },
    resources: {
      nanoCpus: 2_000_000_000,
      memoryBytes: 1000,
      generic: [{ namedResourceSpec: { kind: "gpu", value: "u1" } }],
    },
    engine: {
      engineVersion: "20.10.24",
      labels: { zone: "a=b", ssd: "" },
      plugins: [
        { type: "Log", name: "team/disk:latest" },
        { type: "Network", name: "bridge" },
        { type: "Network", name: "overlay" },
        { type: "Volume", name: "local" },
        { type: "Volume", name: "team/disk:latest" },
      ],
    },
  });
});
