import test from "ava";
import {
  makeContainerSpec,
  makeFileTarget,
  makeNodeDescription,
  makeSecret,
  makeSecretReference,
  makeSecretSpec,
  makeTask,
  makeTaskSpec,
  type Task,
} from "../../../../src/model/generated/types.ts";
import { DependencyStore } from "../../../../src/worker/agent/tasks/dependency-store.ts";
import { ExpandingEngine } from "../../../../src/worker/agent/tasks/expanding-engine.ts";
import { isTemporary } from "../../../../src/worker/engine/engine.ts";
import { SimEngineHost } from "../../../simulator/engine.ts";
import { Simulation } from "../../../simulator/simulation.ts";

const NEVER = new AbortController().signal;

function task(hostname: string): Task {
  const container = makeContainerSpec({ command: ["serve"], hostname });
  return makeTask({ id: "t1", slot: 3, spec: makeTaskSpec({ container }) });
}

function setUp(store = new DependencyStore()): {
  sim: Simulation;
  host: SimEngineHost;
  engine: ExpandingEngine;
} {
  const sim = new Simulation(1);
  const host = new SimEngineHost(sim, "w1");
  const node = makeNodeDescription({ hostname: "as-managers-know-it" });
  const engine = new ExpandingEngine(host.connect(sim.process("w1")), async () => node, store);
  return { sim, host, engine };
}

test.serial("ExpandingEngine: expands templates before calling the engine", async (t) => {
  const { sim, host, engine } = setUp();

  await sim.finish(engine.prepare(task("{{.Node.Hostname}}-{{.Task.Slot}}"), NEVER));

  t.is(host.containers[0]?.task.spec?.container?.hostname, "as-managers-know-it-3");
});

test.serial("ExpandingEngine: an invalid template is a permanent error", async (t) => {
  const { sim, host, engine } = setUp();

  const error = await t.throwsAsync(
    () => sim.finish(engine.prepare(task("{{.Nonsense}}"), NEVER)),
    {
      message: /^Cannot expand host name: .*\.Nonsense/,
    },
  );

  t.false(isTemporary(error));
  t.deepEqual(host.containers, []);
});

function withSecret(command: string): Task {
  const file = makeFileTarget({ name: "key" });
  const secrets = [makeSecretReference({ secretId: "s1", secretName: "key", file })];
  const container = makeContainerSpec({ command: [command], secrets });
  return makeTask({ id: "t1", spec: makeTaskSpec({ container }) });
}

function storeWithSecret(text: string): DependencyStore {
  const store = new DependencyStore();
  const spec = makeSecretSpec({ data: new TextEncoder().encode(text) });
  store.putSecret(makeSecret({ id: "s1", spec }));
  return store;
}

const ENDS: readonly [
  how: string,
  end: (engine: ExpandingEngine, task: Task) => Promise<unknown>,
][] = [
  ["it is shut down", (engine, secretTask) => engine.shutDown(secretTask, NEVER)],
  ["it is removed", (engine, secretTask) => engine.remove(secretTask.id, NEVER)],
];

for (const [condition, end] of ENDS) {
  test.serial(`ExpandingEngine: a task's files exist until ${condition}`, async (t) => {
    const { sim, host, engine } = setUp(storeWithSecret("sesame"));
    const secretTask = withSecret("serve");
    await sim.finish(engine.prepare(secretTask, NEVER));
    await sim.finish(engine.start(secretTask, NEVER));
    const [file] = host.files.get("t1") ?? [];
    t.like(file, { target: "/run/secrets/key", data: new TextEncoder().encode("sesame") });

    await sim.finish(end(engine, secretTask));

    t.deepEqual([...host.files.keys()], []);
  });
}

test.serial("ExpandingEngine: a task that ends or cannot start leaves no files", async (t) => {
  for (const command of ["unpullable", "unstartable", "exit"]) {
    const { sim, host, engine } = setUp(storeWithSecret("sesame"));
    const secretTask = withSecret(command);
    const runTask = async (): Promise<void> => {
      await engine.prepare(secretTask, NEVER);
      await engine.start(secretTask, NEVER);
      await engine.wait(secretTask, NEVER);
    };
    await sim.finish(runTask().catch(() => undefined));

    t.deepEqual([...host.files.keys()], [], command);
  }
});

test.serial("ExpandingEngine: the error for a missing secret names the secret", async (t) => {
  const { sim, engine } = setUp();

  await t.throwsAsync(() => sim.finish(engine.prepare(withSecret("serve"), NEVER)), {
    message: 'secret "key" (s1) is not on this node: was it removed?',
  });
});

test.serial(
  "ExpandingEngine: tasks that start together read the node description once",
  async (t) => {
    const { sim, host } = setUp();
    let reads = 0;
    const describe = async () => makeNodeDescription({ hostname: `read-${++reads}` });
    const engine = new ExpandingEngine(
      host.connect(sim.process("w2")),
      describe,
      new DependencyStore(),
    );

    await sim.finish(
      Promise.all(["a", "b"].map((id) => engine.prepare({ ...task(""), id }, NEVER))),
    );

    t.is(reads, 1);
  },
);
