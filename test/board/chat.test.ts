import test from "ava";
import type { BoardSite, Problem } from "../../src/model/board/messages.ts";
import {
  makeIncident,
  type AnnouncedProblem,
  type Incident,
} from "../../src/model/generated/types.ts";
import type { Findings } from "../../src/node/alerts/chat-topics.ts";
import { makePost } from "../../src/node/alerts/posts.ts";
import { bodyFor, receiverOf } from "../../src/node/alerts/receivers.ts";
import { runWebhook } from "../../src/node/board/webhook.ts";
import { FROZEN_CLOCK, SILENT_LOG } from "../manager/support/test-store.ts";

/** A state and its duration. During an election, this manager forgets what it has posted. */
type Phase = readonly [seconds: number, state: Findings | "election"];

/** Returns the texts that a chat gets in each phase. */
async function chatOf(
  phases: readonly Phase[],
  incidents: readonly Incident[] = [],
): Promise<string[][]> {
  const texts = phases.map((): string[] => []);
  const polls = phases.flatMap(([seconds, state], at) =>
    Array.from({ length: 40 }, () => ({ ms: seconds * 25, state, at })),
  );
  const done = new AbortController();
  let nowMs = 0;
  let problems: readonly AnnouncedProblem[] = [];
  const save = async (list: typeof problems): Promise<void> => void (problems = list);
  const sleep = async (): Promise<void> => {
    nowMs += polls.shift()!.ms;
    if (polls.length === 0) done.abort();
  };
  await runWebhook(
    {
      clock: { ...FROZEN_CLOCK, monotonicMs: () => nowMs, wallMs: () => nowMs, sleep },
      log: SILENT_LOG,
      chat: { isNew: false, incidents: () => incidents.filter(({ endMs }) => endMs <= nowMs) },
      read: async () => {
        const { state } = polls[0]!;
        if (state === "election") return { cluster: "eu", problems: [], covers: () => false };
        return { cluster: "eu", ...state, covers: () => true, shared: { problems, save } };
      },
      send: async ({ text }) => void texts[polls[0]!.at]!.push(text),
    },
    done.signal,
  );
  return texts;
}

function problem(key: string, title: string, more: Partial<Problem> = {}): Problem {
  return { key, title, tone: "waiting", detail: "Why.", ...more };
}

function site(name: string, state: BoardSite["state"]): BoardSite {
  return { name, state, isRoute: true, serviceIds: [name, "db"], detail: "db is away." };
}

const DOWN = problem("down/w1", "w1 is down", { nodeIds: ["w1"], command: "repair" });
const WELL: Findings = { problems: [], sites: [site("a", "working"), site("b", "working")] };
const FAILING = "eu: a, b are failing. db is away.";

function outage(isAutomatic: boolean, problems = [DOWN]): Findings {
  return {
    problems,
    sites: [site("a", "failing"), site("b", "failing")],
    outages: [{ serviceId: "db", nodeId: "w1", cause: "", outlook: "", isAutomatic }],
  };
}

test("chat: an outage of two sites is one message and one end, also across an election", async (t) => {
  t.deepEqual(
    await chatOf([
      [20, outage(false)],
      [5, "election"],
      [600, outage(false)],
      [600, WELL],
    ]),
    [
      [`${FAILING}\nw1 is down. Why.\nrepair`],
      [],
      [],
      ["eu: a, b are working again. The outage lasted 10 min."],
    ],
  );
});

test("chat: an outage has steps only once it needs a command", async (t) => {
  t.deepEqual(
    await chatOf([
      [60, outage(true)],
      [600, outage(false)],
    ]),
    [[FAILING], [`${FAILING}\nw1 is down. Why.\nrepair`]],
  );
});

test("chat: a site that keeps failing hides no other, and a stopped one is not called working", async (t) => {
  const only = (state: BoardSite["state"]) => ({ ...outage(true), sites: [site("a", state)] });
  const texts = await chatOf([
    [60, only("failing")],
    [60, outage(true)],
    [60, only("stopped")],
  ]);

  t.regex(
    texts.join("|"),
    /^eu: a is failing[^|]*\|eu: b is failing[^|]*\|eu: a is stopped, and b is removed/,
  );
});

test("chat: an update, planned work and a reboot are posted only if they last", async (t) => {
  for (const [seconds, state] of [
    [25, outage(true, [])],
    [100, outage(true, [{ ...DOWN, isPlanned: true }])],
    [280, { problems: [DOWN] }],
    [280, { problems: [problem("quorum", "No spare manager")] }],
    [50, { problems: [problem("failing/job", "job failed", { tone: "failed" })] }],
  ] as const) {
    const texts = await chatOf([
      [seconds, state],
      [60, WELL],
      [seconds + 60, state],
    ]);
    t.deepEqual(
      texts.map(({ length }) => length),
      [0, 0, 1],
    );
  }
});

test("chat: only a danger to data is repeated daily, whatever the elections", async (t) => {
  const state = { problems: [DOWN, problem("backup/db", "The backup failed")] };
  const texts = await chatOf([
    [80_000, state],
    [5, "election"],
    [100_000, state],
  ]);

  t.is(texts[0]!.length, 2);
  t.deepEqual(texts[2], Array(2).fill("eu: Still open: The backup failed. Why."));
});

test("chat: lost writes are posted at once, and have no end", async (t) => {
  const state = { problems: [problem("failover/db", "db failed over")] };

  t.deepEqual(
    await chatOf([
      [10, state],
      [60, WELL],
    ]),
    [["eu: db failed over. Why."], []],
  );
});

test("chat: an outage without a leader is posted afterwards, unless it was posted in time", async (t) => {
  const outages = [{ serviceId: "db", name: "db", startMs: 20_000, endMs: 60_000 }];
  const past = [
    makeIncident({ kind: "managers", cause: "No leader", sites: ["a"], endMs: 60_000, outages }),
  ];
  const problems = [problem("no-leader", "m1 has no quorum", { command: "skein swarm recover" })];

  t.deepEqual(
    await chatOf(
      [
        [60, "election"],
        [600, WELL],
      ],
      past,
    ),
    [[], ["eu: a failed for about 40 s. No leader. It has one again."]],
  );
  const texts = await chatOf(
    [
      [60, { problems, sites: [site("a", "unknown")] }],
      [600, WELL],
    ],
    past,
  );
  t.regex(texts[0]!.join(), /^eu: a may be failing, because m1 has no quorum(?!.*recover)/s);
  t.regex(texts[1]!.join("|"), /^eu: Ended[^|]*$/);
});

test("receivers: the URL selects one, and its fragment overrides that", (t) => {
  for (const [url, receiver] of Object.entries({
    "hooks.slack.com/services/T/B/x": "slack",
    "hooks.slack.com/triggers/T/x": "json",
    [`chat.test/hooks/${"a".repeat(26)}`]: "slack",
    "discord.com/api/webhooks/1/x": "discord",
    "discord.com/api/webhooks/1/x/slack": "slack",
    "discord.com.test/api/webhooks/1/x": "json",
    "prod-1.westeurope.logic.azure.com:443/workflows/x": "teams",
    "a.environment.api.powerplatform.com/powerautomate/x": "teams",
    "chat.googleapis.com/v1/spaces/x/messages?key=y": "google-chat",
    "me:pass@ntfy.test/topic": "ntfy",
    "ntfy.test/topic#receiver=json": "json",
    "chat.test/x#receiver=teams": "teams",
  }))
    t.is<string, string>(receiverOf(`https://${url}`), receiver, url);
});

test("receivers: each gets its own body", (t) => {
  const post = makePost("eu", "open", { key: "k", title: "Down", detail: "<all>" });
  const json = (end: string): unknown => JSON.parse(bodyFor(`https://chat.test/x${end}`, post));
  const text = "eu: Down. <all>";

  t.deepEqual(json(""), post);
  t.deepEqual(json("#receiver=slack"), { text: "eu: Down. &lt;all&gt;" });
  t.deepEqual(json("#receiver=discord"), { content: text, allowed_mentions: { parse: [] } });
  t.deepEqual(json("#receiver=google-chat"), { text: "eu: Down. < all>" });
  t.like(json("#receiver=teams"), { attachments: [{ content: { body: [{ text }] } }] });
  t.like(json("?template=yes#receiver=ntfy"), { title: "eu: Down", detail: "<all>" });
  t.is(bodyFor("https://ntfy.test/x", post), text);
});
