import { once } from "node:events";
import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { Agent, get } from "node:https";
import test from "ava";
import { withBearer } from "../../../src/api/access/bearer.ts";
import { listenersOf } from "../../../src/api/access/listener.ts";
import { tokenClient } from "../../../src/cli/client/token-agent.ts";
import { withDockerHost } from "../../../src/features/images/cli/docker-cli.ts";
import { formatToken, parseToken } from "../../../src/model/access/api-token.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { never } from "../../node/machines.ts";
import { createToken, idOf, openRoleScene, sender, tokenTarget } from "./scene.ts";

const CLI = { clock: realClock, interrupt: never };
const SPEC = {
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "app" } },
  Mode: { Replicated: { Replicas: 0 } },
};

test.serial("token: it has its role, names its changes and appears nowhere else", async (t) => {
  const { admin, bearer, log, tokenPorts, tokens } = await openRoleScene(t);
  const token = await createToken(admin, { Name: "anna", Role: "admin" });
  const anna = await bearer(token);
  const viewer = await bearer(await createToken(admin, { Role: "viewer" }));

  const id = idOf(await anna("POST /services/create", SPEC));

  t.regex((await viewer(`GET /services/${id}/revisions`)).text, /"token:anna on m1"/);
  t.regex((await viewer(`GET /board/api/services/${id}`)).text, /"token:anna on m1"/);
  t.is((await viewer("DELETE /services/web")).status, 403);
  t.is((await viewer("GET /skein/tokens")).status, 403);
  t.is((await viewer("POST /board/api/link")).status, 403);
  t.is((await (await bearer(token, tokenPorts.viewer))("GET /swarm")).status, 403);
  // Requests for an engine are forwarded with these headers.
  const request = new IncomingMessage(new Socket());
  request.headers = { authorization: `Bearer ${token}` };
  request.rawHeaders = ["Host", "a", "AUTHORIZATION", `Bearer ${token}`, "authorization", token];
  await withBearer(request, tokens, async (identify) => void t.is(identify().name, "anna"));
  t.deepEqual([request.headers, request.rawHeaders], [{}, ["Host", "a"]]);
  const listed = (await anna("GET /skein/tokens")).text;
  t.like(JSON.parse(listed), [{ Name: "anna", CreatedBy: "local:socket" }, { Role: "viewer" }]);
  t.regex((await admin("GET /skein/tokens")).text, /"viewer-[\da-f]{6}"/);
  const written = JSON.stringify(log.lines);
  t.regex(written, /"access":"create credential".*?"object":"anna"/);
  t.regex(written, /"caller":"token:anna"/);
  t.notRegex(listed + written, /[\da-f]{64}/);
});

test.serial("token: a missing or wrong one is refused, and so is one without TLS", async (t) => {
  const { admin, adminSocket, bearer, log, tokenPorts } = await openRoleScene(t);
  const token = await createToken(admin, { Name: "ci", Role: "admin" });
  const parts = parseToken(token)!;
  const target = await tokenTarget(admin, tokenPorts.admin);
  const clients = [
    [sender(target), /needs a token/],
    [sender({ ...target, headers: { Connection: "Upgrade", Upgrade: "tcp" } }), /needs a token/],
    [await bearer(token.slice(0, -1)), /malformed/],
    [await bearer(formatToken({ ...parts, secret: "0".repeat(64) })), /ci is unknown/],
    [await bearer(formatToken({ ...parts, name: "CI" })), /CI is unknown/],
    [
      sender({ socketPath: adminSocket, headers: { Authorization: `Bearer ${token}` } }),
      /no tokens/,
    ],
  ] as const;

  for (const [send, message] of clients) {
    for (const line of ["GET /_ping", "GET /board", "POST /containers/x/attach"]) {
      const { status, text } = await send(line);
      t.is(status, 401, line);
      t.regex(text, message);
    }
  }
  t.is(log.lines.filter(({ message }) => message === "request refused").length, clients.length * 3);
  t.false(JSON.stringify(log.lines).includes(parts.secret.slice(0, 32)));

  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  for (const [secret, status] of [
    [parts.secret, 200],
    ["0".repeat(64), 401],
  ] as const) {
    const headers = { Authorization: `Bearer ${formatToken({ ...parts, secret })}` };
    t.is(
      (await sender({ ...target, agent, headers })("GET /_ping")).status,
      status,
      "on one connection",
    );
  }
});

test.serial("token: revocation, expiry and a new CA each end an open stream", async (t) => {
  const { admin, bearer, tokenPorts } = await openRoleScene(t);
  const cases = [
    { seconds: 3600, line: "DELETE /skein/tokens/ci", message: /revoked/ },
    { seconds: 2, line: "GET /_ping", message: /ci expired at/ },
    { seconds: 3600, line: "POST /skein/tokens/ca?rotate=true", message: /revoked/ },
  ];
  for (const { seconds, line, message } of cases) {
    const target = await tokenTarget(admin, tokenPorts.admin);
    const token = await createToken(admin, {
      Name: "ci",
      Role: "viewer",
      LifetimeSeconds: seconds,
    });
    const headers = { Authorization: `Bearer ${token}` };
    const call = get({ ...target, path: "/events", headers, agent: false });
    const [events] = (await once(call, "response")) as [IncomingMessage];
    const closed = new Promise((resolve) =>
      events.on("error", resolve).on("close", resolve).resume(),
    );
    // A slow machine may outlast the short token.
    if (seconds > 2) t.is(events.statusCode, 200);

    t.is((await admin(line)).status, 200);

    await closed;
    t.regex((await (await bearer(token))("GET /nodes")).text, message);
  }
});

test.serial("token: skein sends it only to the swarm that created it", async (t) => {
  const { admin, log, tokenPorts } = await openRoleScene(t);
  const nodesWith = async (token: string): Promise<unknown[]> => {
    const client = tokenClient(`tcp://127.0.0.1:${tokenPorts.admin}`, token, CLI);
    return client.get<unknown[]>("/nodes").finally(() => client.close());
  };
  const foreign = formatToken({ name: "ci", rootDigest: "0".repeat(32), secret: "0".repeat(64) });
  await t.throwsAsync(nodesWith(foreign), { message: /was not sent .* TLS failed/ });

  const token = await createToken(admin, { Stacks: ["shop"] });

  t.is((await nodesWith(token)).length, 1);
  await t.throwsAsync(nodesWith(foreign), { message: /was not sent .* not from the token's CA/ });
  t.false(log.lines.some(({ message }) => message === "request refused"));
  for (const host of ["unix:///run/x.sock", "ssh://host", "http://127.0.0.1:1"])
    t.throws(() => tokenClient(host, token, CLI), { message: /cannot be sent/ });
});

test.serial("token: invalid settings are refused with the field's name", async (t) => {
  const { admin } = await openRoleScene(t);
  await createToken(admin, { Name: "ci", Role: "viewer" });
  for (const [settings, message] of [
    [{}, /Role: give a role/],
    [{ Role: "root" }, /Role: .* is not a role/],
    [{ Role: "admin", Stacks: ["shop"] }, /takes no stack/],
    [{ Stacks: ["a,b"] }, /not a stack name/],
    [{ Stacks: "shop" }, /Stacks/],
    [{ Role: "viewer", LifetimeSeconds: 0 }, /LifetimeSeconds/],
    [{ Role: "viewer", LifetimeSeconds: 1e12 }, /LifetimeSeconds/],
    [{ Role: "viewer", Name: "a b" }, /Name: use/],
    [{ Role: "viewer", Name: "ci" }, /ci already exists/],
  ] as const)
    await t.throwsAsync(createToken(admin, settings), { message });
  t.is((await admin("DELETE /skein/tokens/other")).status, 404);
});

test("token: a build is refused before the builder starts", async (t) => {
  const token = formatToken({ name: "ci", rootDigest: "0".repeat(32), secret: "0".repeat(64) });
  const client = tokenClient("tcp://127.0.0.1:1", token, CLI);
  const build = withDockerHost({ client }, () => Promise.resolve());
  await t.throwsAsync(build, { message: /Cannot build with SKEIN_TOKEN/ });
});

test("--host: auth=token needs TCP, and a mistyped option is an error", (t) => {
  for (const host of ["unix:///a,auth=token", "tcp://:1,auth=tokens", "tcp://:1,token"])
    t.throws(() => listenersOf([host]), { message: /auth=token/ }, host);
  t.throws(() => listenersOf(["tcp://:1", "tcp://:1,auth=token"]), { message: /authentication/ });
});
