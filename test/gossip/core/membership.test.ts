import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { Membership } from "../../../src/gossip/core/membership.ts";
import {
  decodeMessage,
  type FailureReport,
  type Alive,
  type Message,
} from "../../../src/gossip/core/messages.ts";

const SELF = { host: "10.0.0.1", port: 7946 };
const ENGINE = { host: "10.0.0.2", port: 7946 };
const OTHER = { host: "10.0.0.3", port: 7946 };

function member(): Membership {
  return new Membership("manager", SELF, new Prng(1));
}

function alive(node: string, endpoint = ENGINE, incarnation = 1): Alive {
  const [meta, versions] = [new Uint8Array(0), Uint8Array.of(1, 5, 2, 0, 0, 0)];
  return { kind: "alive", node, incarnation, endpoint, meta, versions };
}

function dead(node: string, from: string, incarnation = 1): FailureReport {
  return { kind: "dead", node, from, incarnation };
}

function suspect(node: string, from: string, incarnation = 1): FailureReport {
  return { kind: "suspect", node, from, incarnation };
}

/** Drains and decodes the outgoing messages. */
function sentMessages(
  membership: Membership,
): readonly { readonly to: string; readonly message: Message }[] {
  return membership.takePackets().flatMap(({ to, messages }) =>
    messages.flatMap((bytes) => {
      const message = decodeMessage(bytes);
      return message ? [{ to: to.host, message }] : [];
    }),
  );
}

function stateOf(membership: Membership, node: string): string | undefined {
  return membership.localState().find((each) => each.node === node)?.state;
}

test("membership: acks its own pings and ignores pings for another name", (t) => {
  const membership = member();
  membership.receive({ kind: "ping", sequence: 7, node: "manager" }, ENGINE, 0);
  membership.receive({ kind: "ping", sequence: 8, node: "" }, ENGINE, 0);
  membership.receive({ kind: "ping", sequence: 9, node: "before" }, ENGINE, 0);

  t.deepEqual(sentMessages(membership), [
    { to: ENGINE.host, message: { kind: "ack", sequence: 7 } },
    { to: ENGINE.host, message: { kind: "ack", sequence: 8 } },
  ]);
});

test("membership: an indirect ping relays the ack, or sends a nack on timeout", (t) => {
  const membership = member();
  const request = { kind: "indirectPing", target: OTHER, node: "c", nack: true } as const;
  membership.receive({ ...request, sequence: 70 }, ENGINE, 0);
  membership.receive({ ...request, sequence: 71 }, ENGINE, 0);
  const pings = sentMessages(membership);
  t.deepEqual(
    pings.map(({ to, message }) => [to, message.kind]),
    [
      [OTHER.host, "ping"],
      [OTHER.host, "ping"],
    ],
  );
  const [first] = pings;
  const sequence = first?.message.kind === "ping" ? first.message.sequence : 0;
  membership.receive({ kind: "ack", sequence }, OTHER, 100);
  t.deepEqual(sentMessages(membership), [
    { to: ENGINE.host, message: { kind: "ack", sequence: 70 } },
  ]);

  t.is(membership.dueMs(), 500);
  membership.tick(500);
  t.deepEqual(sentMessages(membership), [
    { to: ENGINE.host, message: { kind: "nack", sequence: 71 } },
  ]);
  t.is(membership.dueMs(), Infinity);
});

test("membership: rebroadcasts an update up to the retransmit limit", (t) => {
  const membership = member();
  membership.receive(alive("a"), ENGINE, 0);
  membership.receive(alive("b", OTHER), ENGINE, 0);
  const broadcastNodes: string[] = [];
  for (let nowMs = 0; nowMs < 10_000; nowMs += 200) {
    membership.tick(nowMs);
    for (const { message } of sentMessages(membership))
      if (message.kind === "alive") broadcastNodes.push(message.node);
  }

  t.deepEqual(broadcastNodes.filter((node) => node === "a").length, 4);
  t.deepEqual(broadcastNodes.filter((node) => node === "b").length, 4);
  t.is(membership.dueMs(), Infinity);
  membership.receive(alive("a"), ENGINE, 10_000);
  t.is(membership.dueMs(), Infinity);
});

test("membership: refutes a report of its own failure with a higher incarnation", (t) => {
  const membership = member();
  membership.receive(alive("a"), ENGINE, 0);
  membership.receive(dead("manager", "a", 5), ENGINE, 0);
  membership.receive(suspect("manager", "a", 1), ENGINE, 0);
  membership.tick(0);

  const [self] = sentMessages(membership).filter(
    ({ message }) => "node" in message && message.node === "manager",
  );
  t.like(self?.message, { kind: "alive", incarnation: 6, endpoint: SELF });
  t.like(membership.localState()[0], { node: "manager", incarnation: 6, state: "alive" });
});

test("membership: the higher incarnation wins, and the worse state breaks a tie", (t) => {
  for (const [history, state] of [
    [[alive("a")], "alive"],
    [[alive("a"), suspect("a", "b")], "suspect"],
    [[alive("a"), suspect("a", "b"), alive("a")], "suspect"],
    [[alive("a"), suspect("a", "b"), alive("a", ENGINE, 2)], "alive"],
    [[alive("a"), suspect("a", "b"), dead("a", "b")], "dead"],
    [[alive("a"), dead("a", "a")], "left"],
    [[alive("a"), dead("a", "b"), alive("a")], "dead"],
    [[alive("a"), dead("a", "b"), suspect("a", "b", 3)], "dead"],
    [[alive("a"), dead("a", "b"), alive("a", ENGINE, 2)], "alive"],
    [[alive("a", ENGINE, 3), dead("a", "b", 2)], "alive"],
    [[dead("a", "b")], undefined],
  ] as const) {
    const membership = member();
    for (const message of history) membership.receive(message, ENGINE, 0);
    t.is(stateOf(membership, "a"), state, JSON.stringify(history));
  }
});

test("membership: a member's address cannot change while it is active", (t) => {
  const membership = member();
  membership.receive(alive("a"), ENGINE, 0);
  membership.receive(alive("a", OTHER, 2), ENGINE, 0);
  t.deepEqual(membership.others(), [ENGINE]);

  membership.receive(dead("a", "a", 1), ENGINE, 0);
  membership.receive(alive("a", OTHER, 2), ENGINE, 0);
  t.deepEqual(membership.others(), [OTHER]);
});

test("membership: merging a peer's state downgrades dead members to suspect", (t) => {
  const membership = member();
  membership.receive(alive("b", OTHER), ENGINE, 0);
  const members = [
    { ...alive("a"), state: "alive" },
    { ...alive("b", OTHER), state: "dead" },
    { ...alive("c"), state: "left" },
  ] as const;
  membership.merge({ members, join: false, userState: new Uint8Array(0) }, 0);

  t.is(stateOf(membership, "a"), "alive");
  t.is(stateOf(membership, "b"), "suspect");
  t.is(stateOf(membership, "c"), undefined);
});

test("membership: direct contact marks other members at the same address dead", (t) => {
  const membership = member();
  membership.receive(alive("before"), ENGINE, 0);
  membership.receive(alive("now"), ENGINE, 0);
  membership.confirmAddress("now", 0);

  t.is(stateOf(membership, "before"), "dead");
  t.is(stateOf(membership, "now"), "alive");
  membership.tick(0);
  t.true(
    sentMessages(membership).some(
      ({ message }) => message.kind === "dead" && message.node === "before",
    ),
  );
});

test("membership: declares a stale member at its own address dead", (t) => {
  const membership = member();
  membership.receive(alive("a"), ENGINE, 0);
  membership.receive(alive("yesterday", SELF), ENGINE, 0);
  membership.tick(0);

  t.is(stateOf(membership, "yesterday"), undefined);
  t.true(
    sentMessages(membership).some(
      ({ message }) => message.kind === "dead" && message.node === "yesterday",
    ),
  );
});

test("membership: removes a dead member after one minute", (t) => {
  const membership = member();
  membership.receive(alive("a"), ENGINE, 0);
  membership.receive(dead("a", "b"), ENGINE, 1_000);
  membership.tick(60_999);
  t.true(membership.isMember("a"));
  membership.tick(61_000);
  t.false(membership.isMember("a"));
});

test("membership: sends its leave message to every peer immediately", (t) => {
  const membership = member();
  membership.receive(alive("a"), ENGINE, 0);
  membership.receive(alive("b", OTHER), ENGINE, 0);
  membership.leave([]);

  t.deepEqual(
    sentMessages(membership).map(({ to, message }) => [to, message.kind]),
    [
      [ENGINE.host, "dead"],
      [OTHER.host, "dead"],
    ],
  );
});

test("membership: takeDeclaredDead returns true once per dead report", (t) => {
  const membership = member();
  membership.receive(suspect("manager", "a"), ENGINE, 0);
  t.false(membership.takeDeclaredDead());
  membership.receive(dead("manager", "a"), ENGINE, 0);
  t.true(membership.takeDeclaredDead());
  t.false(membership.takeDeclaredDead());

  const members = [{ ...alive("manager", SELF), state: "dead" }] as const;
  membership.merge({ members, join: false, userState: new Uint8Array(0) }, 0);
  t.true(membership.takeDeclaredDead());
});
