import test from "ava";
import { OperationalError, parseReason, reasonOf } from "../../src/base/errors.ts";
import { NO_LEADER, forwardToLeader } from "../../src/rpc/forward.ts";
import { serve, type Route } from "../../src/system/rpc.ts";
import { DispatcherService, LogBrokerService } from "../../src/wire/generated/services.ts";
import { dial, listen, manager, never, worker } from "./lab.ts";
import { heartbeat, openSession } from "./routes.ts";

function failingRoutes(error: Error): Route[] {
  const fail = (): never => {
    throw error;
  };
  return [
    serve(DispatcherService.Heartbeat, fail),
    serve(DispatcherService.Session, fail),
    serve(LogBrokerService.PublishLogs, fail),
  ];
}

test("reasons: every kind of call carries the reason, directly and through a follower", async (t) => {
  const routes = failingRoutes(new OperationalError("unknown", "any text", { reason: "outdated" }));
  const leader = await listen(t, { routes });
  const toLeader = dial(t, manager, leader.address);
  const follower = await listen(t, { routes: forwardToLeader(routes, () => toLeader) });
  for (const { address } of [leader, follower]) {
    const channel = dial(t, worker, address);
    t.is(reasonOf(await t.throwsAsync(heartbeat(channel))), "outdated");
    t.is(reasonOf(await t.throwsAsync(openSession(channel))), "outdated");
    const stream = channel.clientStream(LogBrokerService.PublishLogs, { signal: never });
    t.is(reasonOf(await t.throwsAsync(stream.finish())), "outdated");
  }
});

test("reasons: the message identifies the reason if the peer sends none", async (t) => {
  for (const [message, reason] of [
    [NO_LEADER, "noLeader"],
    ["This manager does not lead the cluster", "notLeader"],
    ["raft: member was removed from the cluster", "memberRemoved"],
    ["Permission denied: /a/b: the node was removed from this cluster", "nodeRemoved"],
    ["Node n1 is not part of this cluster", "unknownNode"],
    ["update out of sequence", "outdated"],
    ["only updates to Labels are allowed", "labelsOnly"],
    ["network with name web already exists", "networkExists"],
    ["raft: raft message is too large and can't be sent", "tooLarge"],
    ["any text", undefined],
  ] as const) {
    const { address } = await listen(t, {
      routes: failingRoutes(new OperationalError("unknown", message)),
    });
    t.is(reasonOf(await t.throwsAsync(heartbeat(dial(t, worker, address)))), reason, message);
  }
});

test("reasons: an explicit reason takes precedence over the message", (t) => {
  t.is(reasonOf(new OperationalError("unknown", NO_LEADER, { reason: "outdated" })), "outdated");
});

test("parseReason: ignores unknown values", (t) => {
  for (const value of ["newReason", "constructor", "", undefined, ["noLeader"]])
    t.is(parseReason(value), undefined);
});
