import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import {
  makeNetworkFinding,
  makeOverlayChange,
  makeOverlaysAppliedResponse,
  type NetworkFinding,
  type OverlayChange,
  type OverlaysAppliedRequest,
} from "../../../src/model/generated/types.ts";
import type { Channel } from "../../../src/system/rpc.ts";
import {
  followOverlays,
  type AgentNetworks,
  type AppliedVersion,
} from "../../../src/worker/agent/agent-networks.ts";
import { Simulation } from "../../simulator/simulation.ts";

/** Streams `changes`, then keeps the stream open. */
function fakeManager(changes: readonly OverlayChange[] | OperationalError): {
  channel: Channel;
  acks: OverlaysAppliedRequest[];
} {
  const acks: OverlaysAppliedRequest[] = [];
  const refuse = (): never => {
    throw new Error("unexpected call");
  };
  const channel: Channel = {
    unary: async (_method, request) => {
      acks.push(request as OverlaysAppliedRequest);
      return makeOverlaysAppliedResponse() as never;
    },
    serverStream: async function* (_method, _request, { signal }) {
      if (changes instanceof OperationalError) throw changes;
      yield* changes as never[];
      await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    },
    clientStream: refuse,
    close: () => undefined,
  };
  return { channel, acks };
}

/** Applies every change immediately. */
class InstantNetworks implements AgentNetworks {
  readonly containers = { asking: async () => [], followAsking: async () => undefined };
  applied: AppliedVersion | undefined;
  isUnsupported = false;
  endCount = 0;
  readonly excludedNodes = new Set<string>();
  readonly serving = async (): Promise<void> => undefined;
  readonly starting = async (): Promise<undefined> => undefined;
  readonly started = async (): Promise<void> => undefined;
  readonly members = (): undefined => undefined;
  #stream = 0;
  #wake: () => void = () => undefined;

  async check(networkId: string): Promise<readonly NetworkFinding[]> {
    return [makeNetworkFinding({ kind: "network", subject: networkId, ok: true })];
  }

  begin(): number {
    return ++this.#stream;
  }

  async accept({ version }: OverlayChange): Promise<void> {
    this.applied = { stream: this.#stream, version, failed: {} };
    this.#wake();
  }

  async nextApplied(
    lastReported: AppliedVersion | undefined,
    signal: AbortSignal,
  ): Promise<AppliedVersion> {
    while (this.applied === undefined || this.applied === lastReported) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        signal.addEventListener("abort", () => resolve(), { once: true });
      });
      signal.throwIfAborted();
    }
    return this.applied;
  }

  end(): void {
    this.endCount++;
  }

  markUnsupported(): void {
    this.isUnsupported = true;
  }

  async ready(): Promise<void> {}

  async run(): Promise<void> {}
}

async function collectAcks(
  networks: InstantNetworks,
  changes: Parameters<typeof fakeManager>[0],
): Promise<readonly OverlaysAppliedRequest[]> {
  const sim = new Simulation(1);
  const { clock, log } = sim.process("w1");
  const { channel, acks } = fakeManager(changes);
  const controller = new AbortController();
  const call = { channel, networks, sessionId: "session", clock, log, rpcTimeoutMs: 1000 };
  const following = followOverlays(call, controller.signal);
  await sim.advance(1_000);
  controller.abort();
  await sim.advance(100);
  await following;
  return acks;
}

test("followOverlays: acknowledges the applied version with the session id", async (t) => {
  const acks = await collectAcks(new InstantNetworks(), [
    makeOverlayChange({ version: 7, complete: true }),
    makeOverlayChange({ version: 8 }),
  ]);

  t.deepEqual(acks.map(({ sessionId, version }) => [sessionId, version]).at(-1), ["session", 8]);
});

test("followOverlays: does not acknowledge a version from an earlier stream", async (t) => {
  const networks = new InstantNetworks();
  await networks.accept(makeOverlayChange({ version: 900 }));

  const acks = await collectAcks(networks, []);

  t.deepEqual(acks, []);
});

test("followOverlays: reports the end of the stream when the session ends", async (t) => {
  const networks = new InstantNetworks();

  await collectAcks(networks, [makeOverlayChange({ complete: true })]);

  t.is(networks.endCount, 1);
});

test("followOverlays: reports a manager without the Overlays service", async (t) => {
  const networks = new InstantNetworks();

  await collectAcks(networks, new OperationalError("unimplemented", "Unknown method"));

  t.true(networks.isUnsupported);
});
