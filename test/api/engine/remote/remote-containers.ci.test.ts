import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import test from "ava";
import { CONTAINER, EXEC, NAME, RemoteScene, TASK } from "./remote-scene.ts";

const EXEC_JSON = {
  ID: EXEC,
  ContainerID: CONTAINER,
  ProcessConfig: { entrypoint: "sh", arguments: ["-c", "id"] },
};

async function bodyOf(request: IncomingMessage): Promise<string> {
  let text = "";
  for await (const part of request.setEncoding("utf8")) text += String(part);
  return text;
}

test("containers: requests for a remote container are forwarded to its node", async (t) => {
  await using scene = await RemoteScene.open();
  scene.far.handler = (_, response) =>
    response.writeHead(200, { "X-Of-The-Engine": "far" }).end('{"Id":"it"}');

  for (const reference of [NAME, CONTAINER, CONTAINER.slice(0, 12), `%2F${NAME}`]) {
    const answer = await scene.api.get(`/v1.51/containers/${reference}/json?size=1`);
    t.is(answer.status, 200);
    t.is(answer.headers["x-of-the-engine"], "far");
    t.is(answer.text, '{"Id":"it"}');
  }
  // The request uses the remote engine's API version and the full container id.
  t.is(scene.far.requests[0]?.url, `/v1.47/containers/${CONTAINER}/json?size=1`);
  t.is(scene.far.requests.length, 4);
});

test("containers: requests for a local container stay local", async (t) => {
  await using scene = await RemoteScene.open();
  scene.near.handler = (_, response) => response.writeHead(200).end("near");
  t.is((await scene.api.get(`/containers/${NAME}/json`)).text, "near");
  t.is(scene.far.requests.length, 0);
});

test("containers: an unknown container yields the local engine's 404", async (t) => {
  await using scene = await RemoteScene.open();
  const missing = await scene.api.get("/containers/nobody/json");
  t.is(missing.status, 404);
  t.is(missing.text, '{"message":"No such container: it"}\n');
  const far = await scene.api.post(`/exec/${EXEC}/resize`);
  t.is(far.status, 404);
});

test("containers: lifecycle actions are never forwarded to another node", async (t) => {
  await using scene = await RemoteScene.open();
  for (const action of ["start", "stop", "kill", "restart", "pause", "rename", "update"]) {
    t.is((await scene.api.post(`/containers/${NAME}/${action}`)).status, 404, action);
  }
  t.is((await scene.api.request({ method: "DELETE", path: `/containers/${NAME}` })).status, 404);
  t.is(scene.far.requests.length, 0);
});

test("containers: the request body is resent to the remote engine", async (t) => {
  await using scene = await RemoteScene.open();
  scene.far.handler = (request, response) => {
    void bodyOf(request).then((body) => response.end(`${request.method} ${body}`));
  };
  for (const body of [undefined, { of: "some length" }]) {
    const path = `/containers/${NAME}/wait?condition=next-exit`;
    const answer = await scene.api.request({ method: "POST", path, ...(body && { body }) });
    t.is(answer.text, `POST ${body ? JSON.stringify(body) : ""}`);
  }
});

test("containers: remote logs stream until the client disconnects", async (t) => {
  await using scene = await RemoteScene.open();
  let write = (_text: string): void => undefined;
  let onClose = (): void => undefined;
  const closed = new Promise<void>((resolve) => (onClose = resolve));
  scene.far.handler = (_, response) => {
    response.on("close", onClose);
    response.flushHeaders();
    write = (text) => response.write(text);
  };
  const socket = connect(scene.api.socket);
  socket.write(`GET /containers/${NAME}/logs?follow=1&stdout=1 HTTP/1.1\r\nHost: x\r\n\r\n`);
  let text = "";
  const waitFor = async (expected: string): Promise<void> => {
    while (!text.includes(expected)) text += String(((await once(socket, "data")) as [Buffer])[0]);
  };
  await waitFor("200 OK");
  write("first");
  await waitFor("first");
  write("second");
  await waitFor("second");
  socket.destroy();
  await closed;
  t.pass();
});

test("containers: a large archive is uploaded to the remote container", async (t) => {
  await using scene = await RemoteScene.open();
  const size = 8 * 1024 * 1024;
  let receivedBytes = 0;
  scene.far.handler = (request, response) => {
    request.on("data", (part: Buffer) => (receivedBytes += part.length));
    request.on("end", () => response.end());
  };
  const answer = await scene.api.request({
    method: "PUT",
    path: `/containers/${NAME}/archive?path=/tmp`,
    body: "x".repeat(size),
    headers: { "Content-Type": "application/x-tar" },
  });
  t.is(answer.status, 200);
  t.is(receivedBytes, size);
  t.is(scene.managerLog.lines[0]?.fields.path, `/containers/${NAME}/archive?path=/tmp`);
});

test("containers: exec ids include the task, and both nodes audit the command", async (t) => {
  await using scene = await RemoteScene.open();
  scene.far.handler = (request, response) => {
    if (request.url === `/containers/${CONTAINER}/exec`) {
      void bodyOf(request).then((body) => {
        t.like(JSON.parse(body), { Env: ["PASSWORD=secret"] });
        response.writeHead(201, { "Content-Type": "application/json" });
        response.end(JSON.stringify({ Id: EXEC }));
      });
    } else response.end(JSON.stringify(EXEC_JSON));
  };
  const response = await scene.api.post(`/containers/${NAME}/exec`, {
    Cmd: ["sh", "-c", "id"],
    Env: ["PASSWORD=secret"],
    AttachStdout: true,
  });
  t.is(response.status, 201);
  const { Id } = response.json() as { Id: string };
  t.is(Id, `${TASK}.${EXEC}`);
  t.is((await scene.api.get(`/exec/${Id}/json`)).status, 200);
  t.is(scene.far.requests.at(-1)?.url, `/exec/${EXEC}/json`);

  const [managerEntry] = scene.managerLog.lines;
  t.like(managerEntry?.fields, {
    nodeId: "far",
    taskId: TASK,
    containerId: CONTAINER,
    method: "POST",
  });
  t.like(managerEntry?.fields, { client: "local socket", command: '["sh","-c","id"]' });
  const workerEntries = scene.workerLog.lines.map(({ fields }) => fields);
  t.like(workerEntries[0], { client: "local socket", taskId: TASK, command: '["sh","-c","id"]' });
  t.is(workerEntries[0]?.peer, scene.api.node.status().nodeId);
  t.like(workerEntries[1], { path: `/exec/${EXEC}/json`, command: '["sh","-c","id"]' });
  const all = JSON.stringify([scene.managerLog.lines, scene.workerLog.lines]);
  t.false(all.includes("secret"));
});

test("containers: access to another container's exec is denied", async (t) => {
  await using scene = await RemoteScene.open();
  scene.far.handler = (_, response) =>
    response.end(JSON.stringify({ ...EXEC_JSON, ContainerID: "f".repeat(64) }));
  const answer = await scene.api.get(`/exec/${TASK}.${EXEC}/json`);
  t.is(answer.status, 403);
  t.regex(answer.text, /does not belong to the requested container/);
});

for (const path of [`/containers/${NAME}/attach?stream=1`, `/exec/${TASK}.${EXEC}/start`]) {
  test(`containers: remote streams are bidirectional and support half-close: ${path}`, async (t) => {
    await using scene = await RemoteScene.open((request, socket, head) => {
      t.is(request.headers.upgrade, "tcp");
      socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
      let text = head.toString();
      socket.on("data", (part: Buffer) => (text += part.toString()));
      socket.on("end", () => socket.end(`heard ${text}`));
    });
    scene.far.handler = (_, response) => response.end(JSON.stringify(EXEC_JSON));
    const socket = connect({ path: scene.api.socket, allowHalfOpen: true });
    const body = '{"Detach":false}';
    socket.write(
      `POST ${path} HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n` +
        `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
    );
    const [head] = (await once(socket, "data")) as [Buffer];
    t.regex(head.toString(), /^HTTP\/1\.1 101 UPGRADED\r\n/);
    socket.write("all of");
    socket.end(" it");
    let text = "";
    for await (const part of socket.setEncoding("utf8")) text += String(part);
    t.regex(text, /heard (\{"Detach":false\})?all of it$/);
    t.is((await scene.api.get(`/exec/${TASK}.${EXEC}/json`)).status, 200);
  });
}

test("containers: an exec with truncated output has an error instead of an exit code", async (t) => {
  let upgraded: Duplex | undefined;
  await using scene = await RemoteScene.open((_, socket) => {
    socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
    socket.resume().on("end", () => socket.write("first half"));
    upgraded = socket;
  });
  scene.far.handler = (_, response) => response.end(JSON.stringify(EXEC_JSON));
  const socket = connect({ path: scene.api.socket, allowHalfOpen: true });
  socket.write(
    `POST /exec/${TASK}.${EXEC}/start HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
  );
  await once(socket, "data");
  await once(socket.end(), "data");

  await Promise.all([once(socket, "end"), scene.endSession()]);
  upgraded?.destroy();

  const answer = await scene.api.get(`/exec/${TASK}.${EXEC}/json`);
  t.is(answer.status, 503);
  t.regex(answer.text, /the output is incomplete/);
});

test("containers: disabled remote access yields 403 and an audit entry", async (t) => {
  await using scene = await RemoteScene.open();
  const swarm = await scene.api.get("/swarm");
  t.is(swarm.status, 200, swarm.text);
  const { Version, Spec } = swarm.json() as {
    readonly Version: { readonly Index?: number };
    readonly Spec: object;
  };
  const closed = { ...Spec, Labels: { "skein.remote-containers": "off" } };
  const update = `/swarm/update?version=${Version.Index ?? 0}`;
  t.is((await scene.api.post(update, closed)).text, "");
  const answer = await scene.api.get(`/containers/${NAME}/json`);
  t.is(answer.status, 403);
  t.regex(answer.text, /this swarm forbids it/);
  t.regex(scene.managerLog.lines.at(-1)?.fields.reason ?? "", /forbids/);
  t.is(scene.far.requests.length, 0);
});
