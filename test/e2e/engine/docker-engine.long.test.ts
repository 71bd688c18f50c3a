import test from "ava";
import {
  Mount_Type,
  PortConfig_Protocol,
  PortConfig_PublishMode,
  makeEndpoint,
  makeHealthConfig,
  makeLogSubscriptionOptions,
  makeMount,
  makeNetworkAttachmentSpec,
  makePortConfig,
  makeResourceRequirements,
  makeResources,
  makeSecretReference,
  makeTaskSpec,
} from "../../../src/model/generated/types.ts";
import type { Task } from "../../../src/model/generated/types.ts";
import { fileMounts } from "../../../src/model/task/task-file.ts";
import { taskName } from "../../../src/model/task/task-name.ts";
import { durationOf } from "../../../src/model/time.ts";
import type { DockerEngine } from "../../../src/worker/engine/docker/docker.ts";
import { isTemporary } from "../../../src/worker/engine/engine.ts";
import { SHELL_PROGRAMS, engineTask } from "../../conformance/engine-fixture.ts";
import { engineConformance } from "../../conformance/engine.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { startRegistry } from "../rig/registry.ts";
import { DEFAULT_ENGINE_TITLE } from "../rig/newer-engine.ts";
import { Rig } from "../rig/rig.ts";
import { memoryDirectoryOf, newOwner, open } from "../rig/task-engine.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;

// Shared by all tests in this file and created on first use.
let rig: Promise<Rig> | undefined;
const hosts = (): Promise<Rig> => (rig ??= Rig.up({ hosts: [{}, { engine: "newer" }] }));
test.after.always(async () => (await rig)?.down());

for (const [index, name] of [DEFAULT_ENGINE_TITLE, "docker 26.1"].entries()) {
  engineConformance(name, rigTest, async () => {
    const host = (await hosts()).host(index + 1);
    const owner = newOwner();
    return {
      open: async () => open(host, owner),
      programs: SHELL_PROGRAMS,
      spec: { image: IMAGE },
    };
  });
}

/** Opens an engine on the first host, and removes its tasks after `body`. */
async function withEngine(
  body: (engine: DockerEngine, host: Host, owner: string) => Promise<void>,
): Promise<void> {
  const host = (await hosts()).host(1);
  const owner = newOwner();
  const engine = open(host, owner);
  try {
    await body(engine, host, owner);
  } finally {
    for (const { taskId } of await engine.list(NEVER)) await engine.remove(taskId, NEVER);
    await engine.close();
  }
}

async function run(engine: DockerEngine, task: Task): Promise<void> {
  await engine.prepare(task, NEVER);
  await engine.start(task, NEVER);
}

const sleeper = { image: IMAGE, args: ["sleep", "1000"], stopGracePeriod: durationOf(0) };

rigTest("docker engine: containers get the same names and labels as in Docker Swarm", async (t) => {
  await withEngine(async (engine, host) => {
    const task = engineTask({ ...sleeper, labels: { tier: "front" } });
    await engine.prepare(task, NEVER);

    const inspected = await host.docker(
      "inspect",
      "--format",
      "{{json .Config.Labels}}",
      taskName(task),
    );

    t.like(JSON.parse(inspected), {
      tier: "front",
      "com.docker.swarm.task": "",
      "com.docker.swarm.task.id": task.id,
      "com.docker.swarm.task.name": `web.1.${task.id}`,
      "com.docker.swarm.service.id": task.serviceId,
      "com.docker.swarm.service.name": "web",
      "com.docker.swarm.node.id": task.nodeId,
    });
  });
});

rigTest("docker engine: a failed pull reports the engine's error", async (t) => {
  await withEngine(async (engine) => {
    const task = engineTask({ image: "rig.invalid/none:1" });

    const error = await t.throwsAsync(engine.prepare(task, NEVER));

    t.regex(error.message, /^No such image: rig\.invalid\/none:1 \(it could not be pulled: .+\)$/);
    t.false(isTemporary(error));
  });
});

rigTest("docker engine: pulls images by tag and by digest", async (t) => {
  await withEngine(async (engine, host) => {
    const registry = await startRegistry(host);
    const image = `${registry}/team/busybox:7`;
    const removeImage = (): Promise<string> => host.docker("rmi", "--force", image);
    await host.docker("tag", IMAGE, image);
    const pushed = await host.docker("push", image);
    const digest = /sha256:[0-9a-f]{64}/.exec(pushed)?.[0] ?? "";

    for (const reference of [image, `${image}@${digest}`]) {
      await removeImage();
      const tasks = [1, 2, 3, 4].map(() => engineTask({ ...sleeper, image: reference }));
      await Promise.all(tasks.map((task) => run(engine, task)));
      t.is((await engine.list(NEVER)).filter(({ running }) => running).length, 4);
      for (const task of tasks) await engine.remove(task.id, NEVER);
    }
  });
});

rigTest(
  "docker engine: a tag that was moved is pulled again, unless the registry is down",
  async (t) => {
    await withEngine(async (engine, host) => {
      const registry = await startRegistry(host);
      const image = `${registry}/team/moved:1`;
      const id = (await host.docker("create", IMAGE, "true")).trim();
      await host.docker("commit", "--change", "LABEL version=2", id, image);
      await host.docker("push", image);
      await host.docker("rm", id);
      await host.docker("tag", IMAGE, image); // The local tag is now outdated.
      const versionOf = async (task: Task): Promise<string> => {
        const name = taskName(task);
        return (
          await host.docker("inspect", "--format", "{{.Config.Labels.version}}", name)
        ).trim();
      };

      const moved = engineTask({ ...sleeper, image });
      await run(engine, moved);
      t.is(await versionOf(moved), "2");

      const unreachable = "127.0.0.1:1/team/moved:1";
      await host.docker("tag", IMAGE, unreachable);
      await run(engine, engineTask({ ...sleeper, image: unreachable }));
    });
  },
);

rigTest("docker engine: a missing bind source reports the engine's error", async (t) => {
  await withEngine(async (engine) => {
    const mount = makeMount({ type: Mount_Type.BIND, source: "/no/such/place", target: "/x" });
    const task = engineTask({ ...sleeper, mounts: [mount] });

    await t.throwsAsync(engine.prepare(task, NEVER), {
      message: /bind source path does not exist/,
    });
  });
});

rigTest("docker engine: published host ports are reported once and reachable", async (t) => {
  await withEngine(async (engine, host) => {
    const port = makePortConfig({
      targetPort: 80,
      publishedPort: 8080,
      protocol: PortConfig_Protocol.TCP,
      publishMode: PortConfig_PublishMode.HOST,
    });
    const anyPort = makePortConfig({ targetPort: 81, publishMode: PortConfig_PublishMode.HOST });
    const endpoint = makeEndpoint({ ports: [port, anyPort] });
    const task = engineTask({ ...sleeper, args: ["httpd", "-f"] }, { endpoint });
    await run(engine, task);

    const ports = (await engine.inspect(task, NEVER))?.ports?.ports ?? [];

    t.deepEqual(ports[0], port);
    t.is(ports.length, 2);
    t.true((ports[1]?.publishedPort ?? 0) > 0);
    const response = await fetch(`http://${host.address}:8080/`);
    t.is(response.status, 404);

    const conflictingTask = engineTask(sleeper, { endpoint: makeEndpoint({ ports: [port] }) });
    await engine.prepare(conflictingTask, NEVER);
    const error = await t.throwsAsync(engine.start(conflictingTask, NEVER), {
      message: /^starting container failed: .*port is already allocated/,
    });
    t.false(isTemporary(error));
  });
});

rigTest("docker engine: start waits until the health check passes", async (t) => {
  await withEngine(async (engine, host) => {
    const healthcheck = makeHealthConfig({
      test: ["CMD", "test", "-e", "/tmp/well"],
      interval: durationOf(100),
      retries: 100,
    });
    const task = engineTask({ ...sleeper, healthcheck });
    await engine.prepare(task, NEVER);
    let healthy = false;

    const started = engine.start(task, NEVER).then(() => healthy);
    await new Promise((resolve) => setTimeout(resolve, 500));
    healthy = true;
    await host.docker("exec", taskName(task), "touch", "/tmp/well");

    t.true(await started);
  });
});

rigTest("docker engine: an unhealthy container is stopped and reported as unhealthy", async (t) => {
  await withEngine(async (engine) => {
    const healthcheck = makeHealthConfig({
      test: ["CMD-SHELL", "exit 1"],
      interval: durationOf(100),
      retries: 2,
    });
    const task = engineTask({ ...sleeper, healthcheck });
    await engine.prepare(task, NEVER);

    await t.throwsAsync(engine.start(task, NEVER), {
      message: "task: non-zero exit (137): dockerexec: unhealthy container",
    });
  });
});

rigTest("docker engine: a container that turns unhealthy later fails its task", async (t) => {
  await withEngine(async (engine, host) => {
    const healthcheck = makeHealthConfig({
      test: ["CMD", "test", "!", "-e", "/tmp/ill"],
      interval: durationOf(100),
      retries: 2,
    });
    const task = engineTask({ ...sleeper, healthcheck });
    await run(engine, task);
    const ended = engine.wait(task, NEVER);

    await host.docker("exec", taskName(task), "touch", "/tmp/ill");

    t.deepEqual(await ended, {
      exitCode: 137,
      error: "task: non-zero exit (137): dockerexec: unhealthy container",
    });
  });
});

rigTest("docker engine: applies resource limits and reports an out-of-memory kill", async (t) => {
  await withEngine(async (engine, host) => {
    const limits = makeResources({ memoryBytes: 16 * 1024 * 1024, nanoCpus: 500_000_000 });
    const greedy = engineTask({
      image: IMAGE,
      pidsLimit: 50,
      command: ["sh", "-c", "sleep 0.3; tail /dev/zero"],
    });
    const task: Task = {
      ...greedy,
      spec: makeTaskSpec({ ...greedy.spec, resources: makeResourceRequirements({ limits }) }),
    };
    await engine.prepare(task, NEVER);
    const format = "{{.HostConfig.Memory}} {{.HostConfig.NanoCpus}} {{.HostConfig.PidsLimit}}";
    t.is(await host.docker("inspect", "--format", format, taskName(task)), "16777216 500000000 50");

    await engine.start(task, NEVER);

    t.deepEqual(await engine.wait(task, NEVER), {
      exitCode: 137,
      error: "task: non-zero exit (137): out of memory",
    });
  });
});

rigTest("docker engine: two daemons share an engine and see only their own tasks", async (t) => {
  await withEngine(async (engine, host) => {
    const other = open(host);
    const task = engineTask(sleeper);
    await engine.prepare(task, NEVER);

    t.deepEqual(await other.list(NEVER), []);
    await other.remove(task.id, NEVER);
    t.is((await engine.list(NEVER)).length, 1);
    await other.close();
  });
});

rigTest(
  "docker engine: an attachment completes when its container exits, regardless of the exit code",
  async (t) => {
    await withEngine(async (engine, host) => {
      for (const code of [0, 3]) {
        const command = [IMAGE, "sh", "-c", `sleep 0.2; exit ${code}`];
        const containerId = await host.docker("run", "--detach", ...command);
        const spec = makeTaskSpec({ attachment: makeNetworkAttachmentSpec({ containerId }) });
        t.deepEqual(await engine.wait({ ...engineTask(sleeper), spec }, NEVER), { exitCode: 0 });
        await host.docker("rm", containerId);
      }
    });
  },
);

rigTest("docker engine: wait survives an engine crash and restart", async (t) => {
  await withEngine(async (engine, host) => {
    const task = engineTask(sleeper);
    await run(engine, task);
    const ended = engine.wait(task, NEVER);

    await host.killEngine();
    const error = await t.throwsAsync(engine.list(NEVER));
    t.true(isTemporary(error));
    await host.startEngine();

    // A restarted engine stops the containers that are still running.
    t.regex((await ended).error ?? "", /^task: non-zero exit \(\d+\)/);
  });
});

for (const [index, name] of [DEFAULT_ENGINE_TITLE, "docker 26.1"].entries()) {
  rigTest(`${name}: an orderly restart fails the tasks that it stops`, async (t) => {
    const host = (await hosts()).host(index + 1);
    const script = 'trap "exit 0" TERM; touch /tmp/ready; sleep 1000 & wait';
    const polite = (): Task => engineTask({ image: IMAGE, command: ["sh", "-c", script] });
    const [watched, unwatched, stopped] = [polite(), polite(), polite()];
    const [engine, before] = [open(host), open(host, "rebooted")];
    t.teardown(() => engine.close());
    await Promise.all([run(engine, watched), run(engine, stopped), run(before, unwatched)]);
    await before.close();
    for (const task of [watched, unwatched, stopped])
      await host.docker("exec", taskName(task), "sh", "-c", "until ls /tmp/ready; do :; done");
    await host.docker("stop", taskName(stopped));
    for (const each of [engine, open(host)]) {
      t.deepEqual(await each.wait(stopped, NEVER), { exitCode: 0 });
      if (each !== engine) await each.close();
    }
    const ended = engine.wait(watched, NEVER);

    await host.stopEngine();
    await host.startEngine();

    const after = open(host, "rebooted");
    t.teardown(() => after.close());
    const exit = { exitCode: 0, error: "task: interrupted by a shutdown of the engine or host" };
    t.deepEqual([await ended, await after.wait(unwatched, NEVER)], [exit, exit]);
  });

  rigTest(`${name}: a TTY log keeps a line of 1.5 MB intact`, async (t) => {
    const engine = open((await hosts()).host(index + 1));
    t.teardown(() => engine.close());
    const script = "head -c 1500000 /dev/zero | tr '\\0' x; echo; echo after";
    const task = engineTask({ image: IMAGE, tty: true, command: ["sh", "-c", script] });
    await run(engine, task);
    await engine.wait(task, NEVER);

    let text = "";
    for await (const { data } of engine.logs(task, makeLogSubscriptionOptions(), NEVER))
      text += Buffer.from(data).toString();

    t.is(text.replace(/^x+/, ({ length }) => String(length)).slice(0, 80), "1500000\r\nafter\r\n");
  });
}

rigTest("docker engine: a prepared container whose files have moved is replaced", async (t) => {
  await withEngine(async (before, host, owner) => {
    const file = { name: "key", uid: "0", gid: "0", mode: 0o444 };
    const secrets = [makeSecretReference({ secretId: "s", secretName: "key", file })];
    const task = engineTask({ image: IMAGE, args: ["cat", "/run/secrets/key"], secrets });
    const files = fileMounts(task.spec.container!).map((each) => ({ ...each, data: Buffer.of() }));
    await before.provide(task, files);
    await before.prepare(task, NEVER);
    await before.withdraw(task.id); // As a reboot does.
    const after = open(host, owner, memoryDirectoryOf("moved"));
    t.teardown(() => after.withdraw(task.id).then(() => after.close()));

    await after.provide(task, files);
    await after.start(task, NEVER);

    t.deepEqual(await after.wait(task, NEVER), { exitCode: 0 });
  });
});

rigTest("docker engine: detects a container that exited while the engine was paused", async (t) => {
  await withEngine(async (engine, host) => {
    const task = engineTask({ image: IMAGE, command: ["sh", "-c", "sleep 0.5; exit 5"] });
    await run(engine, task);
    const ended = engine.wait(task, NEVER);

    await host.pauseEngine();
    await new Promise((resolve) => setTimeout(resolve, 1000));
    await host.resumeEngine();

    t.is((await ended).exitCode, 5);
  });
});
