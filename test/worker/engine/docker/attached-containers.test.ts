import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import {
  makeDriver,
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkAttachmentSpec,
  makeTask,
  makeTaskSpec,
} from "../../../../src/model/generated/types.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DockerEngine } from "../../../../src/worker/engine/docker/docker.ts";
import { SILENT_LOG } from "../../../manager/support/test-store.ts";

const NEVER = new AbortController().signal;
const TASK = makeTask({
  id: "t1",
  spec: makeTaskSpec({ attachment: makeNetworkAttachmentSpec({ containerId: "c1" }) }),
  networks: [
    makeNetworkAttachment({
      network: makeNetwork({ id: "n1", driverState: makeDriver({ name: "overlay" }) }),
      addresses: ["10.0.1.5/24"],
    }),
  ],
});

/** Container status returned by one inspect. Undefined means removed. */
type Status = "created" | "running" | "exited" | undefined;

/**
 * Fakes an engine with one network and one container. It repeats the last status and rejects
 * connect requests.
 */
async function withEngine(
  statuses: readonly Status[],
  body: (engine: DockerEngine, started: readonly string[]) => Promise<void>,
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), "skein-attached-"));
  const socketPath = join(directory, "docker.sock");
  const left = [...statuses];
  const server = createServer(({ url = "" }, response) => {
    const path = url.replace(/^\/v[\d.]+/, "");
    if (path === "/_ping") response.setHeader("api-version", "1.45").end("OK");
    else if (path.startsWith("/events")) response.flushHeaders();
    else if (path.startsWith("/networks?")) {
      response.end(JSON.stringify([{ Id: "e1", Labels: { "io.skein.network": "n1" } }]));
    } else if (path === "/containers/c1/json") {
      const status = left.length > 1 ? left.shift() : left[0];
      if (status === undefined) response.writeHead(404).end('{"message":"No such container: c1"}');
      else
        response.end(JSON.stringify({ State: { Status: status, Running: status === "running" } }));
    } else if (path === "/containers/c1/wait") response.end('{"StatusCode":0}');
    else response.writeHead(403).end('{"message":"container c1 cannot be connected"}');
  });
  server.listen(socketPath);
  await once(server, "listening");
  const started: string[] = [];
  const engine = new DockerEngine({
    socketPath,
    owner: "o1",
    memoryDirectory: directory,
    clock: realClock,
    log: SILENT_LOG,
    onStarted: (id) => Promise.resolve(void started.push(id)),
  });
  try {
    await body(engine, started);
  } finally {
    await engine.close();
    server.closeAllConnections();
    server.close();
    await rm(directory, { recursive: true });
  }
}

const ENDED: readonly [when: string, statuses: readonly Status[]][] = [
  ["has ended before it joins", ["exited"]],
  ["was removed before it joins", [undefined]],
  ["ends while it joins", ["running", "running", "exited"]],
  ["is removed while it joins", ["running", undefined]],
];

for (const [when, statuses] of ENDED) {
  test(`AttachedContainers: the attachment of a container that ${when} is complete`, async (t) => {
    await withEngine(statuses, async (engine, started) => {
      await engine.prepare(TASK, NEVER);
      await engine.start(TASK, NEVER);

      t.deepEqual(await engine.wait(TASK, NEVER), { exitCode: 0 });
      t.deepEqual(started, []);
    });
  });
}

test("AttachedContainers: a running container that cannot join is an error", async (t) => {
  await withEngine(["running"], async (engine) => {
    await t.throwsAsync(engine.prepare(TASK, NEVER), { message: /cannot be connected/ });
  });
});

test("AttachedContainers: a container that was never started is an error", async (t) => {
  await withEngine(["created"], async (engine) => {
    await t.throwsAsync(engine.prepare(TASK, NEVER), { message: "Container c1 was not started" });
  });
});
