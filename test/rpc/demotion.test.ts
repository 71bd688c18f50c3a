import test, { type ExecutionContext } from "ava";
import { errorCodeOf } from "../../src/base/errors.ts";
import {
  NodeRole,
  makeHeartbeatRequest,
  makeHeartbeatResponse,
  makeListNodesRequest,
  makeListNodesResponse,
  makeSessionMessage,
  makeSessionRequest,
  makeSubscribeLogsMessage,
  makeSubscribeLogsRequest,
} from "../../src/model/generated/types.ts";
import type { RpcServer } from "../../src/rpc/server.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { serve, type CallContext, type Channel, type Metadata } from "../../src/system/rpc.ts";
import {
  ControlService,
  DispatcherService,
  LogsService,
} from "../../src/wire/generated/services.ts";
import { CLUSTER, credentials, dial, listen, never } from "./lab.ts";

const DENIED = { code: "permissionDenied" };
const beforeIssueMs = Date.now();
const former = await credentials("m2", NodeRole.MANAGER);
const afterIssueMs = Date.now();

/** A server on which the node m2 is demoted by `demote`. */
class Scene {
  readonly seen: CallContext[] = [];
  readonly issuedAtMs: (number | undefined)[] = [];
  #isDemoted = false;
  #server: RpcServer | undefined;
  channel!: Channel;

  static async begin(t: ExecutionContext): Promise<Scene> {
    const scene = new Scene();
    const routes = [
      serve(ControlService.ListNodes, async () => makeListNodesResponse()),
      serve(DispatcherService.Heartbeat, async (_request, context) => {
        scene.seen.push(context);
        return makeHeartbeatResponse();
      }),
      serve(DispatcherService.Session, async function* (_request, { signal }) {
        yield makeSessionMessage();
        await realClock.sleep(60_000, signal);
      }),
      serve(LogsService.SubscribeLogs, async function* (_request, { signal }) {
        yield makeSubscribeLogsMessage();
        await realClock.sleep(60_000, signal);
      }),
    ];
    const isDemoted = (nodeId: string, issuedAtMs: number | undefined): boolean => {
      scene.issuedAtMs.push(issuedAtMs);
      return scene.#isDemoted && nodeId === "m2";
    };
    const { server, address } = await listen(t, { routes, isDemoted });
    scene.#server = server;
    scene.channel = dial(t, former, address);
    return scene;
  }

  demote(): void {
    this.#isDemoted = true;
    this.#server?.recheckCalls();
  }

  list(metadata: Metadata = {}): Promise<unknown> {
    const request = makeListNodesRequest();
    return this.channel.unary(ControlService.ListNodes, request, { signal: never, metadata });
  }

  beat(metadata: Metadata = {}): Promise<unknown> {
    const request = makeHeartbeatRequest();
    return this.channel.unary(DispatcherService.Heartbeat, request, { signal: never, metadata });
  }
}

function forwardedFrom(nodeId: string, unit: string): Metadata {
  return {
    forwarded_cert: "true",
    forwarded_cert_cn: nodeId,
    forwarded_cert_ou: unit,
    forwarded_cert_org: CLUSTER,
  };
}

test("demotion: an old manager certificate grants only worker access", async (t) => {
  const scene = await Scene.begin(t);
  await scene.list();
  // Certificates have whole seconds.
  const issuedAtMs = scene.issuedAtMs[0]!;
  t.true(issuedAtMs > beforeIssueMs - 1000 && issuedAtMs < afterIssueMs + 1000, `${issuedAtMs}`);

  scene.demote();

  await t.throwsAsync(scene.list(), { ...DENIED, message: /demoted .* only a manager may call/ });
  await scene.beat();
  t.is(scene.seen.at(-1)?.caller?.role, NodeRole.WORKER);
});

test("demotion: a demoted manager may forward only its own calls", async (t) => {
  const scene = await Scene.begin(t);
  await scene.beat(forwardedFrom("w1", "swarm-worker"));
  t.is(scene.seen.at(-1)?.caller?.nodeId, "w1");

  scene.demote();

  for (const [nodeId, unit] of [
    ["w1", "swarm-worker"],
    ["m1", "swarm-manager"],
  ] as const) {
    const metadata = forwardedFrom(nodeId, unit);
    await t.throwsAsync(scene.beat(metadata), { ...DENIED, message: /was demoted/ });
    await t.throwsAsync(scene.list(metadata), DENIED);
  }
  const own = { ...forwardedFrom("m2", "swarm-manager"), remote_addr: "192.0.2.9:1" };
  await scene.beat(own);
  t.like(scene.seen.at(-1)?.caller, { nodeId: "m2", role: NodeRole.WORKER });
  t.regex(
    scene.seen.at(-1)?.remoteAddress ?? "",
    /^127\.0\.0\.1:/,
    "the claimed address is ignored",
  );
  await t.throwsAsync(scene.list(own), DENIED);
});

test("demotion: ends manager-only streams and keeps the others", async (t) => {
  const scene = await Scene.begin(t);
  const controller = new AbortController();
  const { signal } = controller;
  const { channel } = scene;
  const logs = channel
    .serverStream(LogsService.SubscribeLogs, makeSubscribeLogsRequest(), { signal })
    [Symbol.asyncIterator]();
  const session = channel
    .serverStream(DispatcherService.Session, makeSessionRequest(), { signal })
    [Symbol.asyncIterator]();
  await Promise.all([logs.next(), session.next()]);

  scene.demote();

  await t.throwsAsync(Promise.resolve(logs.next()), { ...DENIED, message: /demoted/ });
  const next = Promise.resolve(session.next()).then(
    () => "message",
    (error: unknown) => errorCodeOf(error),
  );
  t.is(await Promise.race([next, scene.beat().then(() => "open")]), "open");
  controller.abort();
  t.is(await next, "cancelled");
});
