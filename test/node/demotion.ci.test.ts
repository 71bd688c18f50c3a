import test from "ava";
import { errorCodeOf, messageOf } from "../../src/base/errors.ts";
import { DEMOTION_GRACE_MS } from "../../src/model/node/demotion.ts";
import {
  IssuanceStatus_State,
  NodeRole,
  RaftpbMessageType,
  makeIssueNodeCertificateRequest,
  makeListNodesRequest,
  makeLogSelector,
  makeLogSubscriptionOptions,
  makeNodeCertificateStatusRequest,
  makeProcessRaftMessageRequest,
  makeRaftpbMessage,
  makeStreamRaftMessageRequest,
  makeSubscribeLogsRequest,
} from "../../src/model/generated/types.ts";
import { grpcDialer } from "../../src/rpc/dialer.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import type { Clock } from "../../src/system/clock.ts";
import { realClock } from "../../src/system/real/clock.ts";
import type { Channel, Method } from "../../src/system/rpc.ts";
import * as services from "../../src/wire/generated/services.ts";
import { Machine, copyCredentials, never, until } from "./machines.ts";

const { ControlService, LogsService, NodeCAService } = services;

/** The real clock, with a shorter demotion grace period. */
const clock: Clock = {
  ...realClock,
  after: (ms, wake) => realClock.after(ms === DEMOTION_GRACE_MS ? 500 : ms, wake),
};

/** Managers serve neither Docker's Watch nor Survey, which is a method of workers. */
const NOT_SERVED: readonly object[] = [services.WatchService, services.AdoptionService.Survey];

/** All methods of a manager that require a manager certificate. */
const managersMethods = Object.values(services)
  .filter((service) => !NOT_SERVED.includes(service))
  .flatMap((service) => Object.values(service) as readonly Method<unknown, unknown>[])
  .filter((method) => !NOT_SERVED.includes(method))
  .filter(({ authorized }) => authorized !== "anyone" && !authorized.includes(NodeRole.WORKER));

const message = makeRaftpbMessage({ type: RaftpbMessageType.MsgHeartbeat, term: 99 });
/** Requests for methods that validate the request before authorizing the caller. */
const requests: Readonly<Record<string, unknown>> = {
  [services.RaftService.ProcessRaftMessage.path]: makeProcessRaftMessageRequest({ message }),
  [services.RaftService.StreamRaftMessage.path]: makeStreamRaftMessageRequest({ message }),
};

/** Calls any method, with an empty request unless it needs another, and returns the error's code. */
async function codeOfCall(channel: Channel, method: Method<unknown, unknown>): Promise<string> {
  const options = { signal: AbortSignal.timeout(60_000) };
  const request = requests[method.path] ?? method.request.decode(new Uint8Array(0));
  try {
    if (method.kind === "unary") {
      await channel.unary(method as Method<unknown, unknown, "unary">, request, options);
    } else if (method.kind === "serverStream") {
      const stream = method as Method<unknown, unknown, "serverStream">;
      for await (const _ of channel.serverStream(stream, request, options)) break;
    } else {
      const kind = method as Method<unknown, unknown, "clientStream">;
      const stream = channel.clientStream(kind, options);
      await stream.send(request);
      await stream.finish();
    }
    return "accepted";
  } catch (error) {
    return errorCodeOf(error) ?? messageOf(error);
  }
}

const list = (channel: Channel): Promise<unknown> =>
  channel.unary(ControlService.ListNodes, makeListNodesRequest(), { signal: never });

test.serial(
  "demotion: the old manager certificate is rejected by all manager methods but can be renewed",
  async (t) => {
    t.timeout(120_000);
    const machines = await Machine.boot(t, 3, clock);
    const [first, second, third] = machines as [Machine, Machine, Machine];
    await first.init();
    await second.join(first, "manager");
    await third.join(first, "manager");
    const { nodeId } = third;
    const old = copyCredentials(third);
    const dialer = grpcDialer(() => old);
    const [leader, follower] = [first, second].map(({ address }) => dialer.certified(address)) as [
      Channel,
      Channel,
    ];
    t.teardown(() => [leader, follower].forEach((channel) => channel.close()));
    await list(leader);
    const request = makeSubscribeLogsRequest({
      selector: makeLogSelector({ nodeIds: [nodeId] }),
      options: makeLogSubscriptionOptions({ follow: true }),
    });
    const logs = leader.serverStream(LogsService.SubscribeLogs, request, { signal: never });
    const ended = t.throwsAsync(async () => {
      for await (const _ of logs);
    });

    await first.demote(third);
    await until("it is certified as a worker", async () => {
      const node = await first.node(nodeId);
      return node?.certificate?.role === NodeRole.WORKER && !third.daemon.status().controlAvailable;
    });
    for (const [name, channel] of Object.entries({ leader, follower })) {
      await until(`the ${name} refuses the old certificate`, async () => {
        return (await codeOfCall(channel, LogsService.SubscribeLogs)) === "permissionDenied";
      });
      for (const method of managersMethods) {
        t.is(await codeOfCall(channel, method), "permissionDenied", `${name}: ${method.path}`);
      }
    }
    t.like(await ended, { code: "permissionDenied" }, "streams opened earlier are rejected too");

    const { csr } = await x509Certificates(realClock).createRequest();
    await follower.unary(
      NodeCAService.IssueNodeCertificate,
      makeIssueNodeCertificateRequest({ csr }),
      { signal: never },
    );
    const { status, certificate } = await follower.unary(
      NodeCAService.NodeCertificateStatus,
      makeNodeCertificateStatusRequest({ nodeId }),
      { signal: never },
    );
    t.is(status?.state, IssuanceStatus_State.ISSUED);
    t.is(certificate?.role, NodeRole.WORKER);

    await first.promote(third);
    await until("it is a manager again", async () => {
      return (await first.node(nodeId))?.role === NodeRole.MANAGER;
    });
    await t.notThrowsAsync(list(leader));
  },
);
