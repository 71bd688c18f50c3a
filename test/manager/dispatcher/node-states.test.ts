import test from "ava";
import { NodeStates, type NodeEvent } from "../../../src/manager/dispatcher/core/node-states.ts";
import { DISPATCHER_DEFAULTS } from "../../../src/manager/dispatcher/core/options.ts";
import type { ClusterFacts } from "../../../src/manager/dispatcher/core/timeouts.ts";
import {
  NodeStatus_State,
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  makeNodeStatus,
  type Node,
} from "../../../src/model/generated/types.ts";

const SKEIN = makeNode({ id: "n1", status: makeNodeStatus({ state: NodeStatus_State.READY }) });
const ENGINE = makeNode({
  id: "n1",
  description: makeNodeDescription({ engine: makeEngineDescription() }),
});

const CALM: ClusterFacts = {
  options: DISPATCHER_DEFAULTS,
  periodMs: () => 1_000,
  nodeCount: () => 3,
  isLost: () => false,
  lostManagerCount: () => 0,
  lastContactMs: () => undefined,
  wasInterrupted: () => false,
  leaderlessMs: () => 0,
  tookOver: () => false,
};

/** A time in seconds after the election, an event, and the facts that change with it. */
type Step = readonly [number, NodeEvent["kind"], Partial<ClusterFacts>?];

/** Plays the steps, then lets all deadlines pass. Returns one line for each change of state. */
function transcript(node: Node, steps: readonly Step[], forwardedBy?: string): readonly string[] {
  const facts = { ...CALM };
  const states = new NodeStates(facts, 0);
  const lines: string[] = [];
  const send = (kind: NodeEvent["kind"], atMs: number): void => {
    const state = states.apply(node.id, { kind, node, forwardedBy }, atMs);
    if (state === undefined) return;
    const detail =
      state.phase === "down" ? `after ${state.after}` : `until ${state.deadlineMs / 1000}`;
    lines.push(`${atMs / 1000} ${kind}: ${state.phase} ${detail}`);
  };
  const passDeadlines = (untilMs: number): void => {
    for (;;) {
      const state = states.get(node.id);
      if (state === undefined || state.phase === "down" || state.deadlineMs > untilMs) return;
      send("deadline", state.deadlineMs);
    }
  };
  for (const [seconds, kind, changes] of steps) {
    passDeadlines(seconds * 1000);
    Object.assign(facts, changes);
    send(kind, seconds * 1000);
  }
  passDeadlines(Infinity);
  return lines;
}

const SLOW = { periodMs: () => 10_000 };
const LOST = { isLost: () => true };

test("NodeStates: a node is down three periods after its last heartbeat, and can return", (t) => {
  const steps: Step[] = [
    [0, "heartbeat"],
    [1, "heartbeat"],
    [9, "sessionOpened"],
  ];
  t.deepEqual(transcript(SKEIN, steps), [
    "0 heartbeat: heard until 3",
    "1 heartbeat: heard until 4",
    "4 deadline: down after heard",
    "9 sessionOpened: heard until 12",
    "12 deadline: down after heard",
  ]);
});

test("NodeStates: no path is shorter than three heartbeat periods", (t) => {
  const paths: readonly (readonly Step[])[] = [
    [
      [0, "heartbeat", SLOW],
      [1, "disconnected"],
    ],
    [
      [0, "heartbeat", SLOW],
      [0, "stopping"],
    ],
    [
      [0, "inherited", SLOW],
      [1, "recheck", LOST],
    ],
  ];
  for (const node of [SKEIN, ENGINE])
    for (const steps of paths) t.regex(transcript(node, steps).at(-1)!, /^3[01] deadline: down/);
});

test("NodeStates: a closed connection leaves time to restart, more for a Docker Engine", (t) => {
  const steps: Step[] = [
    [0, "heartbeat"],
    [2, "disconnected"],
  ];
  t.is(transcript(SKEIN, steps).at(-1), "3.8 deadline: down after disconnected");
  t.is(transcript(ENGINE, steps).at(-1), "17 deadline: down after disconnected");
});

test("NodeStates: only a new session ends an announced restart", (t) => {
  const steps: Step[] = [
    [0, "heartbeat"],
    [1, "stopping"],
    [1.5, "heartbeat"],
    [2, "disconnected"],
    [10, "sessionOpened"],
  ];
  t.deepEqual(transcript(SKEIN, steps).slice(1), [
    "1 stopping: restarting until 16",
    "10 sessionOpened: heard until 13",
    "13 deadline: down after heard",
  ]);
});

test("NodeStates: a last session of a stopping daemon does not shorten its restart", (t) => {
  const endOf = (openedAt: number): string | undefined =>
    transcript(SKEIN, [
      [0, "inherited"],
      [1, "stopping"],
      [openedAt, "sessionOpened"],
      [openedAt, "heartbeat"],
      [openedAt + 0.5, "disconnected"],
    ]).at(-1);
  t.is(endOf(1.1), "16 deadline: down after restarting");
  t.is(endOf(5), "8 deadline: down after disconnected");
});

test("NodeStates: an interrupted forwarder gives its nodes one chance to switch", (t) => {
  const steps: Step[] = [[0, "heartbeat", { wasInterrupted: (id) => id === "m2" }]];
  t.deepEqual(transcript(SKEIN, steps, "m2").slice(1), [
    "3 deadline: switching until 6.6",
    "6.6 deadline: down after switching",
  ]);
  t.is(transcript(SKEIN, steps, "m3").at(-1), "3 deadline: down after heard");
});

test("NodeStates: a node whose own manager forwards is down without that chance", (t) => {
  const steps: Step[] = [[0, "heartbeat", { wasInterrupted: () => true }]];

  t.is(transcript(SKEIN, steps, SKEIN.id).at(-1), "3 deadline: down after heard");
});

test("NodeStates: a dead leader's node is down three periods after its last message, also in a young cluster", (t) => {
  const young = { leaderlessMs: () => Infinity, lastContactMs: () => -1_000 };
  t.deepEqual(
    transcript(SKEIN, [
      [0, "inherited", young],
      [1, "recheck", LOST],
    ]),
    ["0 inherited: missing until 12", "1 recheck: lost until 2", "2 deadline: down after lost"],
  );
});

test("NodeStates: after a long outage, an unreachable manager may still be reconnecting", (t) => {
  const outage = { leaderlessMs: () => 60_000, lastContactMs: () => -60_000 };
  const lines = transcript(SKEIN, [
    [0, "inherited", outage],
    [1, "recheck", LOST],
  ]);
  t.is(lines.at(-1), "12 deadline: down after missing");
});

test("NodeStates: a lost manager that answers again gets the full time to register", (t) => {
  const steps: Step[] = [
    [0, "inherited"],
    [1, "recheck", LOST],
    [2.5, "inherited", { isLost: () => false }],
  ];
  t.deepEqual(transcript(SKEIN, steps).slice(1), [
    "1 recheck: lost until 3",
    "3 deadline: missing until 9",
    "9 deadline: down after missing",
  ]);
});

test("NodeStates: a manager that handed over has time to restart", (t) => {
  const steps: Step[] = [
    [0, "inherited", { tookOver: () => true }],
    [1, "recheck", LOST],
    [2, "recheck"],
  ];
  t.is(transcript(SKEIN, steps).at(-1), "16 deadline: down after restarting");
});

test("NodeStates: a Docker Engine's time grows when a manager turns out to be dead", (t) => {
  const steps: Step[] = [
    [0, "inherited"],
    [2, "recheck", { lostManagerCount: () => 1 }],
  ];
  t.deepEqual(transcript(ENGINE, steps), [
    "0 inherited: missing until 18",
    "2 recheck: missing until 57",
    "57 deadline: down after missing",
  ]);
});
