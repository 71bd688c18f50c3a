import test from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import { NodeRole } from "../../src/model/generated/types.ts";
import { serve, type Channel, type Identity } from "../../src/system/rpc.ts";
import { forSeeds } from "../support/seeds.ts";
import { forwardedMetadata } from "../../src/rpc/forwarded.ts";
import { credentialsFor } from "./certificates.ts";
import { WINDOW } from "./streams.ts";
import {
  ADDRESS,
  ANYONE,
  COUNT,
  HANG,
  JOIN,
  MANAGERS_ONLY,
  NetworkFixture,
  serverOf,
  UNARY,
  WORKER,
} from "./network-fixture.ts";

const NEVER = new AbortController().signal;

function untilAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener("abort", () => reject(new OperationalError("cancelled", "stopped")));
  });
}

const options = { signal: NEVER };

test.serial(
  "network: a unary call delivers the request, metadata and caller identity, and returns the response",
  async (t) => {
    const fixture = new NetworkFixture();
    const channel = fixture.dialer.certified(ADDRESS);

    const answer = await fixture.sim.finish(
      channel.unary(UNARY, "hello", { signal: NEVER, metadata: { key: "value" } }),
    );

    t.is(answer, "hello!");
    t.like(fixture.contexts[0], { caller: { nodeId: "w1" }, metadata: { key: "value" } });
    t.regex(fixture.contexts[0]!.remoteAddress, /^w1:\d+$/);
  },
);

test.serial(
  "network: an error keeps its code and message, and the channel stays usable",
  async (t) => {
    const fixture = new NetworkFixture();
    const channel = fixture.dialer.certified(ADDRESS);

    const error = await t.throwsAsync(() =>
      fixture.sim.finish(channel.unary(UNARY, "refuse", options)),
    );

    t.like(error, { code: "alreadyExists", message: "name in use" });
    t.is(await fixture.sim.finish(channel.unary(UNARY, "again", options)), "again!");
  },
);

test.serial(
  "network: calls are authorized by role, and public methods need no certificate",
  async (t) => {
    const fixture = new NetworkFixture();
    const dialAs = (identity: Identity): Channel =>
      fixture.network.dialer(fixture.worker, () => identity).certified(ADDRESS);
    const { root } = credentialsFor(WORKER);
    const anonymous = fixture.dialer.anonymous(ADDRESS, root);
    const call = (channel: Channel, called: typeof UNARY): Promise<string> =>
      fixture.sim.finish(channel.unary(called, "", options));

    for (const refused of [
      () => call(dialAs(WORKER), MANAGERS_ONLY),
      () => call(dialAs({ ...WORKER, nodeId: "removed" }), UNARY),
      () => call(anonymous, UNARY),
    ]) {
      t.like(await t.throwsAsync(refused), { code: "permissionDenied" });
    }
    t.is(await call(dialAs({ ...WORKER, role: NodeRole.MANAGER }), MANAGERS_ONLY), "secret");
    t.is(await call(anonymous, ANYONE), "public");
    t.is(await call(fixture.dialer.anonymous(ADDRESS), ANYONE), "public");
  },
);

test.serial("network: only a manager may forward a call on behalf of another node", async (t) => {
  const fixture = new NetworkFixture();
  const manager: Identity = { nodeId: "m2", role: NodeRole.MANAGER, organization: "cluster" };
  const caller = { caller: WORKER, remoteAddress: "w1:1", metadata: {}, signal: NEVER };
  const metadata = forwardedMetadata(caller);

  const channel = fixture.network.dialer(fixture.worker, () => manager).certified(ADDRESS);
  await fixture.sim.finish(channel.unary(UNARY, "", { signal: NEVER, metadata }));
  t.like(fixture.contexts[0], { caller: { nodeId: "w1" }, remoteAddress: "w1:1" });

  const worker = fixture.dialer.certified(ADDRESS);
  const error = await t.throwsAsync(() =>
    fixture.sim.finish(worker.unary(UNARY, "", { signal: NEVER, metadata })),
  );
  t.like(error, { code: "permissionDenied" });
});

test.serial("network: a handshake needs the right root, cluster and role", async (t) => {
  const fixture = new NetworkFixture();
  const foreignIdentity: Identity = { ...WORKER, organization: "other" };
  const foreign = fixture.network.dialer(fixture.worker, () => foreignIdentity);
  fixture.network.listen(fixture.worker, "w1:2377", { identity: () => WORKER, routes: [] });

  for (const channel of [
    fixture.dialer.anonymous(ADDRESS, credentialsFor(foreignIdentity).root),
    foreign.certified(ADDRESS),
    fixture.dialer.certified("w1:2377"),
    fixture.dialer.certified("m1:1"),
  ]) {
    const error = await t.throwsAsync(() => fixture.sim.finish(channel.unary(ANYONE, "", options)));
    t.like(error, { code: "unavailable" });
  }
});

test.serial("network: a slow reader applies backpressure to a server stream", async (t) => {
  const fixture = new NetworkFixture();
  const stream = fixture.dialer.certified(ADDRESS).serverStream(COUNT, "1000", options);
  const iterator = stream[Symbol.asyncIterator]();

  await fixture.sim.finish(iterator.next());
  await fixture.sim.advance(1000);
  t.true(fixture.produced <= WINDOW + 2, `${fixture.produced} produced`);

  let last = "";
  const drain = async (): Promise<void> => {
    for (;;) {
      const item = await iterator.next();
      if (item.done === true) return;
      last = item.value;
    }
  };
  await fixture.sim.finish(drain());
  t.is(last, "1000");
});

test.serial("network: leaving a server stream early ends the server's iterator", async (t) => {
  const fixture = new NetworkFixture();
  const leave = async (): Promise<void> => {
    for await (const item of fixture.dialer
      .certified(ADDRESS)
      .serverStream(COUNT, "1000", options)) {
      if (item === "3") return;
    }
  };

  await fixture.sim.finish(leave());
  await fixture.sim.advance(100);

  t.deepEqual(fixture.events, ["iterator ended"]);
  t.true(fixture.contexts[0]!.signal.aborted);
});

test.serial("network: a client stream delivers all messages and gets one response", async (t) => {
  const fixture = new NetworkFixture();
  const send = async (): Promise<string> => {
    const stream = fixture.dialer.certified(ADDRESS).clientStream(JOIN, options);
    for (let number = 0; number < 2 * WINDOW; number++) await stream.send(String(number));
    return stream.finish();
  };

  const answer = await fixture.sim.finish(send());

  t.is(answer, Array.from({ length: 2 * WINDOW }, (_, number) => String(number)).join("+"));
});

test.serial(
  "network: an abort fails the call immediately and then cancels the handler",
  async (t) => {
    const fixture = new NetworkFixture();
    const controller = new AbortController();
    const call = fixture.dialer.certified(ADDRESS).unary(HANG, "", { signal: controller.signal });
    call.catch(() => undefined);
    await fixture.sim.runUntil(() => fixture.contexts.length === 1, 100);

    controller.abort();
    const error = await t.throwsAsync(() => fixture.sim.finish(call, 0));
    t.like(error, { code: "cancelled" });
    await fixture.sim.advance(10);
    t.deepEqual(fixture.events, ["aborted"]);
  },
);

test.serial(
  "network: killing a server resets its connections, and the channel reconnects after a restart",
  async (t) => {
    const fixture = new NetworkFixture();
    const channel = fixture.dialer.certified(ADDRESS);
    const call = channel.unary(HANG, "", options);
    call.catch(() => undefined);
    await fixture.sim.runUntil(() => fixture.contexts.length === 1, 100);

    fixture.manager.kill();
    const error = await t.throwsAsync(() => fixture.sim.finish(call, 10));
    t.like(error, { code: "unavailable" });
    const refused = await t.throwsAsync(() =>
      fixture.sim.finish(channel.unary(UNARY, "", options), 10),
    );
    t.regex(refused.message, /connection refused/);
    fixture.listen(fixture.sim.process("m1"));
    const soon = await t.throwsAsync(() =>
      fixture.sim.finish(channel.unary(UNARY, "", options), 0),
    );
    t.regex(soon.message, /connection refused/, "fails fast during the backoff");
    await fixture.sim.advance(150);
    t.is(await fixture.sim.finish(channel.unary(UNARY, "back", options), 10), "back!");
  },
);

test.serial(
  "network: a call to a powered-off host hangs until the keepalive times out",
  async (t) => {
    const fixture = new NetworkFixture();
    const call = fixture.dialer.certified(ADDRESS).unary(HANG, "", options);
    call.catch(() => undefined);
    await fixture.sim.runUntil(() => fixture.contexts.length === 1, 100);
    const fromMs = fixture.sim.nowMs;

    fixture.network.links.setUp("m1", false);
    fixture.manager.kill();
    const error = await t.throwsAsync(() => fixture.sim.finish(call));

    t.like(error, { code: "unavailable" });
    t.is(fixture.sim.nowMs - fromMs, 10_000);
  },
);

test.serial(
  "network: messages sent during a short partition arrive in order afterwards",
  async (t) => {
    await forSeeds(t, 20, async (seed) => {
      const fixture = new NetworkFixture(seed);
      const stream = fixture.dialer.certified(ADDRESS).clientStream(JOIN, options);
      await fixture.sim.finish(stream.send("0"));

      fixture.network.links.block("w1", "m1");
      const sending = (async (): Promise<string> => {
        for (let number = 1; number < 10; number++) await stream.send(String(number));
        return stream.finish();
      })();
      sending.catch(() => undefined);
      await fixture.sim.advance(3000);
      fixture.network.links.heal();

      t.is(await fixture.sim.finish(sending, 100), "0+1+2+3+4+5+6+7+8+9");
    });
  },
);

test.serial("network: both ends time out during a long one-way partition", async (t) => {
  const fixture = new NetworkFixture();
  const call = fixture.dialer.certified(ADDRESS).unary(HANG, "", options);
  call.catch(() => undefined);
  await fixture.sim.runUntil(() => fixture.contexts.length === 1, 100);

  fixture.network.links.block("m1", "w1");
  await t.throwsAsync(() => fixture.sim.finish(call), { message: /Keepalive/ });

  await fixture.sim.advance(1);
  t.deepEqual(fixture.events, ["aborted"]);
});

test.serial("network: a call to a paused process completes when it resumes", async (t) => {
  const fixture = new NetworkFixture();
  const channel = fixture.dialer.certified(ADDRESS);
  await fixture.sim.finish(channel.unary(UNARY, "warm", options));

  fixture.manager.pause();
  const call = channel.unary(UNARY, "late", options);
  await fixture.sim.advance(2000);
  t.is(fixture.contexts.length, 1);
  fixture.manager.resume();

  t.is(await fixture.sim.finish(call, 10), "late!");
});

test.serial("network: stopping a server aborts its calls and frees the address", async (t) => {
  const fixture = new NetworkFixture();
  const second = fixture.sim.process("m2");
  const stop = fixture.network.listen(second, "m2:2377", {
    ...serverOf("m2", NodeRole.MANAGER),
    routes: [serve(HANG, (_request, { signal }) => untilAborted(signal))],
  });
  const call = fixture.dialer.certified("m2:2377").unary(HANG, "", options);
  call.catch(() => undefined);
  await fixture.sim.advance(10);

  stop();
  const error = await t.throwsAsync(() => fixture.sim.finish(call, 10));

  t.like(error, { code: "unavailable" });
  t.notThrows(() =>
    fixture.network.listen(second, "m2:2377", { ...serverOf("m2", NodeRole.MANAGER), routes: [] }),
  );
});

test.serial("network: traces are equal for the same seed and differ between seeds", async (t) => {
  const run = async (seed: number): Promise<string> => {
    const fixture = new NetworkFixture(seed);
    fixture.network.links.options = {
      minLatencyMs: 1,
      maxLatencyMs: 50,
      lossProbability: 0.1,
      retransmitMs: 200,
    };
    const channel = fixture.dialer.certified(ADDRESS);
    const calls = Array.from({ length: 20 }, (_, index) =>
      channel.unary(UNARY, `${index}`, { signal: new AbortController().signal }),
    );
    await fixture.sim.finish(Promise.all(calls));
    return fixture.sim.trace.fingerprint;
  };

  t.is(await run(7), await run(7));
  t.not(await run(7), await run(8));
});
