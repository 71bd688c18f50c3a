import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import type { Message } from "../../../src/raft/core/messages.ts";
import { WaitGroup } from "../../../src/system/async/wait-group.ts";
import { PeerConnection } from "../../../src/raft/peers/peer-connection.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import type { Channel } from "../../../src/system/rpc.ts";

const heartbeat: Message = {
  type: "heartbeatRequest",
  from: 1n,
  to: 2n,
  term: 2,
  commitIndex: 0,
  context: new Uint8Array(0),
};

interface Lab {
  readonly connection: PeerConnection;
  readonly failures: string[];
  /** Unhandled errors. */
  readonly logged: string[];
}

/** Builds a connection whose channel uses `unary` and throws on close. */
function lab(unary: Channel["unary"], onAnswer: () => void): Lab {
  const failures: string[] = [];
  const logged: string[] = [];
  const unused = (): never => {
    throw new Error("not used");
  };
  const channel: Channel = {
    unary,
    serverStream: unused,
    clientStream: unused,
    close: () => {
      throw new TypeError("Cannot redefine property: end");
    },
  };
  const connection = new PeerConnection({
    self: 1n,
    channel,
    clock: realClock,
    jobs: new WaitGroup((error) => logged.push((error as Error).message)),
    maxMessageBytes: 1000,
    onAnswer,
    onFormerManagers: () => undefined,
    onFailure: (error) => failures.push((error as Error).message),
  });
  return { connection, failures, logged };
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("PeerConnection: reports a failed call even if closing its channel throws", async (t) => {
  const { connection, failures, logged } = lab(
    () => Promise.reject(new OperationalError("unavailable", "connection lost")),
    () => t.fail("no call succeeded"),
  );

  connection.send(heartbeat);
  await turn();

  t.deepEqual(failures, ["connection lost"]);
  t.deepEqual(logged, ["Cannot redefine property: end"]);
});

test("PeerConnection: reports an unexpected exception as a connection failure", async (t) => {
  const { connection, failures } = lab(
    () => Promise.resolve({} as never), // The response has no fields.
    () => {
      throw new TypeError("a bug");
    },
  );

  connection.send(heartbeat);
  await turn();

  t.deepEqual(failures, ["a bug"]);
});
