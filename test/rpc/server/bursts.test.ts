import { connect } from "node:http2";
import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";
import test from "ava";
import { paceAgentCalls } from "../../../src/rpc/server/pace-agent-calls.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { STREAMS_PER_TURN } from "../../../src/system/async/pacing.ts";
import { serve } from "../../../src/system/rpc.ts";
import { DispatcherService, RaftService } from "../../../src/wire/generated/services.ts";
import { FROZEN_CLOCK } from "../../manager/support/test-store.ts";
import { TurnCounter } from "../../support/turn-counter.ts";
import { framed, listen, manager, rawCall, rawSession, until, worker } from "../lab.ts";

const EMPTY = framed(new Uint8Array());

test.serial("paceAgentCalls: a full backlog serves its oldest calls at once", async (t) => {
  const server = new grpc.Server({ "grpc.enable_channelz": 0 });
  paceAgentCalls(server, FROZEN_CLOCK, 3);
  const bind = promisify(server.bindAsync.bind(server));
  const port = await bind("127.0.0.1:0", grpc.ServerCredentials.createInsecure());
  const session = connect(`http://127.0.0.1:${port}`).on("error", () => undefined);
  t.teardown(() => {
    session.destroy();
    server.forceShutdown();
  });
  const answered: number[] = [];

  for (let at = 0; at < 5; at++) {
    rawCall(session, DispatcherService.Heartbeat.path, EMPTY).then(
      () => answered.push(at),
      () => undefined,
    );
  }
  await rawCall(session, "/not/Paced", EMPTY);

  t.deepEqual(answered, [0, 1]);
});

test.serial("RpcServer: streams that are cancelled together end over several turns", async (t) => {
  const count = 6 * STREAMS_PER_TURN;
  const ended = new TurnCounter();
  let openCount = 0;
  const route = serve(DispatcherService.Tasks, async function* (_request, { signal }) {
    yield { tasks: [] };
    openCount++;
    await untilAborted(signal);
    ended.add();
  });
  const session = rawSession(t, (await listen(t, { routes: [route] })).address, worker);
  for (let at = 0; at < count; at++)
    rawCall(session, route.method.path, EMPTY).catch(() => undefined);
  await until(() => openCount === count, "all streams to open");

  session.destroy();
  await until(() => ended.total === count, "all streams to end");

  t.true(ended.maxPerTurn <= 3 * STREAMS_PER_TURN, String(ended.maxPerTurn));
});

test.serial(
  "RpcServer: a snapshot's connection gets a wide window, unless it is anonymous",
  async (t) => {
    const { address } = await listen(t, { routes: [] });
    const sessions = [rawSession(t, address, manager), rawSession(t, address)];

    // The second round trip ensures that the window updates have arrived.
    for (const session of [...sessions, ...sessions])
      await rawCall(session, RaftService.StreamRaftMessage.path, EMPTY);

    const isWide = sessions.map(
      ({ remoteSettings, state }) =>
        Math.min(remoteSettings.initialWindowSize ?? 0, state.remoteWindowSize ?? 0) > 1 << 20,
    );
    t.deepEqual(isWide, [true, false]);
  },
);
