import test from "ava";
import {
  TaskState,
  makeEngineDescription,
  makeNodeDescription,
  makeTaskStatus,
  type NodeDescription,
  type ReportedSymptom,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../src/model/node/features.ts";
import { findingOf, isUnfit } from "../../../src/model/node/findings.ts";
import { failedByHost } from "../../../src/model/status/stored-texts.ts";
import { HeartbeatExtensionCodec } from "../../../src/wire/generated/codecs.ts";
import { DispatcherService } from "../../../src/wire/generated/services.ts";
import { Scene } from "./scene.ts";

function described(more: Record<string, string> = {}): NodeDescription {
  const labels = { ...featureLabels(RELEASE_FEATURES), ...more };
  return makeNodeDescription({ engine: makeEngineDescription({ labels }) });
}

/** n2 is healthy. Without symptoms, n1 is silent. */
async function begin() {
  const scene = await Scene.begin();
  for (const id of ["n1", "n2"]) await scene.addNode(id);
  scene.lead();
  const [agent, other] = [scene.worker("n1"), scene.worker("n2")];
  for (const each of [agent, other]) await each.register(described());
  const send = (parts: readonly Partial<ReportedSymptom>[]): Promise<unknown> => {
    const symptoms = parts.map((each) => ({
      kind: "",
      subject: "",
      detail: "",
      peerIds: [],
      ...each,
    }));
    const unknownFields = HeartbeatExtensionCodec.encode({ symptoms });
    const request = { sessionId: agent.sessionId, unknownFields };
    const { signal } = new AbortController();
    return scene.sim.finish(agent.channel.unary(DispatcherService.Heartbeat, request, { signal }));
  };
  const pass = async (seconds: number, symptoms?: Partial<ReportedSymptom>[]): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      if (symptoms) await send(symptoms);
      await other.heartbeat();
      await scene.sim.advance(1000);
    }
  };
  return { agent, send, pass, node: () => scene.node("n1") };
}

test.serial(
  "findings: a registration neither sets nor clears one, except after a downgrade",
  async (t) => {
    const { agent, pass, node } = await begin();
    const forged = JSON.stringify({ verdict: "unfit", sinceMs: 1, symptoms: [{ kind: "flaps" }] });
    await agent.register(described({ [LABELS.finding.key]: forged }));
    t.is(findingOf(node()), undefined);

    await pass(9, [{ kind: "diskHangs" }]);
    await agent.register(described());
    t.true(isUnfit(node()));

    await agent.register(makeNodeDescription({ engine: makeEngineDescription() }));
    t.is(findingOf(node()), undefined);
  },
);

test.serial("findings: a report is limited, and has none of the leader's kinds", async (t) => {
  const { send, pass, node } = await begin();
  await pass(9, [
    { kind: "flaps" },
    { kind: "constructor" },
    { kind: "pathLossy", peerIds: ["x"] },
  ]);
  t.is(findingOf(node()), undefined);

  const long = { kind: "rulesFail", detail: "\u001b[2J".repeat(100) };
  await pass(
    9,
    Array.from({ length: 20 }, () => long),
  );
  const { symptoms } = findingOf(node())!;
  t.is(symptoms.length, 8);
  t.regex(symptoms[0]!.detail, /^\P{C}{1,200}$/u);
  await t.throwsAsync(send([{ detail: "x".repeat(40_000) }]), { message: /too large/ });
});

for (const isAnnounced of [false, true]) {
  const title = isAnnounced ? "two announced stops are no" : "two outages in a minute are";
  test.serial(`findings: ${title} flapping`, async (t) => {
    const { agent, pass, node } = await begin();
    for (let round = 0; round < 2; round++) {
      if (isAnnounced) await agent.announceStop();
      agent.disconnect();
      await pass(26);
      await agent.register(described());
      await pass(2, []);
    }
    t.is(isUnfit(node()), !isAnnounced);
  });
}

test("findings: a start that fails for its image, spec or program does not count against the host", (t) => {
  const counts = (err: string): boolean =>
    failedByHost(makeTaskStatus({ state: TaskState.FAILED, message: "starting", err }));
  const ofHost = [
    "OCI runtime create failed: unable to retrieve OCI runtime error: runc did not terminate successfully",
    "failed to start shim: fork/exec /usr/bin/containerd-shim-runc-v2: resource temporarily unavailable",
  ];
  const ofTask = [
    'OCI runtime create failed: unable to start container process: exec: "shim": executable file not found',
    "No such image: containerd:1",
    "task: non-zero exit (137): unhealthy container: read-only file system",
    "post_start hook 1 failed: too many open files",
    "invalid mount config for type bind: bind source path does not exist: /run/containerd",
    "Bind for 0.0.0.0:80 failed: port is already allocated",
  ];
  t.deepEqual([...ofHost, ...ofTask].filter(counts), ofHost);
});
