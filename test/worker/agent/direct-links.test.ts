import test from "ava";
import { errorCodeOf } from "../../../src/base/errors.ts";
import {
  NodeRole,
  makeDirectLink,
  makeVolumeChunk,
  type VolumeChunk,
} from "../../../src/model/generated/types.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { DirectLinksService } from "../../../src/wire/generated/services.ts";
import { partOf } from "../../../src/worker/agent/volumes/carry-out.ts";
import type { LinkEnd } from "../../../src/worker/agent/direct/link-end.ts";
import { LinkServer } from "../../../src/worker/agent/direct/link-server.ts";
import { DirectReceiver } from "../../../src/worker/agent/direct/receiver.ts";
import { DirectSender } from "../../../src/worker/agent/direct/sender.ts";
import { Simulation } from "../../simulator/simulation.ts";

const START = { afterBytes: 0, connect: () => undefined };
const CHUNKS = Array.from({ length: 120 }, (_, at) => new Uint8Array(256 << 10).fill(at));

function setUp(seed = 1) {
  const sim = new Simulation(seed);
  return { sim, clock: sim.process("m1").clock, signal: new AbortController().signal };
}

test("direct link: whichever side stalls, each chunk arrives once and in order", async (t) => {
  let mixedRuns = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const { sim, clock, signal } = setUp(seed);
    const prng = sim.fork("stalls");
    const pause = (): Promise<void> => clock.sleep(prng.unit() < 0.01 ? 4000 : 30, signal);
    const [sender, receiver] = [new DirectSender(clock, START), new DirectReceiver(clock, START)];
    const carry = async (from: LinkEnd, to: LinkEnd): Promise<void> => {
      for await (const frame of from.frames(signal)) {
        await pause();
        await to.accept(frame, signal);
      }
    };
    async function* relay(): AsyncGenerator<VolumeChunk> {
      for await (const { chunk } of sender.divert(partOf(CHUNKS), signal)) if (chunk) yield chunk;
    }
    const read = async (): Promise<unknown> => {
      const seen = [];
      for await (const { data, isEnd } of receiver.merge(relay())) {
        seen.push(isEnd ? "end" : data[0]);
        await pause();
      }
      return seen;
    };
    void Promise.all([carry(sender, receiver), carry(receiver, sender)]);

    t.deepEqual(await sim.finish(read()), [...CHUNKS.keys(), "end"]);
    if (sender.directBytes > 0 && sender.relayedBytes > 0) mixedRuns++;
  }
  t.true(mixedRuns > 0);
});

test("direct link: a count without its data fails the order", async (t) => {
  async function* relay(): AsyncGenerator<VolumeChunk> {
    yield makeVolumeChunk({ directBytes: 5 });
  }
  const chunks = new DirectReceiver(setUp().clock, START).merge(relay());

  await t.throwsAsync(chunks.next(), { message: /did not arrive/ });
});

test("direct link: only the order's peer is admitted, once, while the order runs", async (t) => {
  const { sim, clock, signal } = setUp();
  const server = new LinkServer(clock);
  const expect = (id: string): (() => void) =>
    server.expect(makeDirectLink({ id, peerId: "w1" }), new DirectReceiver(clock, START));
  const call = (nodeId: string, linkId: string): Promise<unknown> => {
    const channel = localChannel(server.routes, {
      nodeId,
      role: NodeRole.WORKER,
      organization: "",
    });
    const push = channel.clientStream(DirectLinksService.Push, { signal });
    const pull = channel.serverStream(DirectLinksService.Pull, { linkId }, { signal });
    const calls = [
      push.send({ linkId }).then(() => push.finish()),
      pull[Symbol.asyncIterator]().next(),
    ];
    return sim.finish(Promise.all(calls.map((each) => each.then(() => "", errorCodeOf))));
  };
  const refused = ["notFound", "notFound"];
  expect("open");
  expect("ended")();

  t.deepEqual(await call("w2", "open"), refused);
  t.deepEqual(await call("w1", "ended"), refused);
  t.deepEqual(await call("w1", "open"), ["", ""]);
  t.deepEqual(await call("w1", "open"), refused);
});
