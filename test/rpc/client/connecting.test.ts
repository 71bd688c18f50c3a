import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import test, { type ExecutionContext } from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { Peers } from "../../../src/raft/peers/peers.ts";
import { grpcDialer } from "../../../src/rpc/dialer.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { realLog } from "../../../src/system/real/log.ts";
import { reservePort } from "../../support/addresses.ts";
import { dial, listen, manager, never, until, worker } from "../lab.ts";
import { beat, heartbeat } from "../routes.ts";

/** Accepts TCP connections and never sends a byte, like a frozen process. */
async function silentServer(
  t: ExecutionContext,
): Promise<{ readonly server: Server; readonly address: string; readonly open: Set<Socket> }> {
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    socket.on("error", () => undefined).resume();
    socket.once("close", () => open.delete(socket));
  });
  const port = await reservePort();
  server.listen(port, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => {
    for (const socket of open) socket.destroy();
    server.close();
  });
  return { server, address: `127.0.0.1:${port}`, open };
}

test("connecting: a stalled TLS handshake times out and is retried", async (t) => {
  const { server, address, open } = await silentServer(t);
  const channel = dial(t, worker, address);

  const error = await t.throwsAsync(heartbeat(channel), { instanceOf: OperationalError });
  t.is(error.message, `Cannot reach ${address}: the connection timed out`);

  for (const socket of open) socket.destroy();
  server.close();
  await once(server, "close");
  await listen(t, { routes: [beat] }, address);
  let answered = false;
  while (!answered) {
    answered = await heartbeat(channel).then(
      () => true,
      () => false,
    );
    await realClock.sleep(20, never);
  }
  t.pass();
});

test("connecting: an unanswered TCP connect times out within seconds", async (t) => {
  const script = `
    const server = require("node:net").createServer();
    server.listen({ port: 0, host: "127.0.0.1", backlog: 1 }, () => console.log(server.address().port));
  `;
  const frozen = spawn(process.execPath, ["--eval", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  t.teardown(() => frozen.kill("SIGKILL"));
  const [port] = (await once(frozen.stdout, "data")) as [Buffer];
  frozen.kill("SIGSTOP");
  // Fill the accept backlog, so that the kernel drops further SYNs like a broken network.
  for (let count = 0; count < 4; count++) {
    const socket = connect(Number(port), "127.0.0.1").on("error", () => undefined);
    t.teardown(() => socket.destroy());
  }
  await realClock.sleep(100, never);

  const error = await t.throwsAsync(heartbeat(dial(t, worker, `127.0.0.1:${Number(port)}`)), {
    message: /the connection timed out$/,
  });

  // The kernel gives up after 130 s, and its error continues with the address.
  t.regex((error.cause as Error).message, /connect ETIMEDOUT(?! 127)/);
});

test("connecting: closing a channel closes the socket of its pending handshake", async (t) => {
  const { address, open } = await silentServer(t);
  const channel = dial(t, worker, address);
  const calling = t.throwsAsync(heartbeat(channel));
  await until(() => open.size === 1, "the connection");

  channel.close();

  await until(() => open.size === 0, "its end");
  await calling;
});

test("connecting: raft leaves no sockets open while a peer hangs in its TLS handshake", async (t) => {
  const { server, address, open } = await silentServer(t);
  let connections = 0;
  server.on("connection", () => connections++);
  const peers = new Peers({
    self: 1n,
    dialer: grpcDialer(() => manager),
    clock: realClock,
    log: realLog({ level: "silent" }),
    prng: realEntropy.prng(),
    maxMessageBytes: 1000,
    reports: {
      unreachable: () => undefined,
      snapshot: () => undefined,
      removed: () => undefined,
      formerManagers: () => undefined,
    },
  });
  peers.setMembers([{ raftId: 2n, nodeId: "n2", address }]);

  let most = 0;
  while (connections < 4) {
    const message = { from: 1n, to: 2n, term: 2, commitIndex: 0, context: new Uint8Array(0) };
    peers.send({ type: "heartbeatRequest", ...message });
    await realClock.sleep(20, never);
    most = Math.max(most, open.size);
  }
  await peers.close();

  t.true(most <= 2, `${most} sockets were open at once`);
  await until(() => open.size === 0, "the end of the last connection");
});
