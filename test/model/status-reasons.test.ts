import test from "ava";
import { canaryOf } from "../../src/cli/engine-api/service.ts";
import {
  makeService,
  TaskState,
  makeTaskStatus,
  makeUpdateStatus,
} from "../../src/model/generated/types.ts";
import {
  canaryFields,
  canaryPhase,
  encodeReason,
  waitReason,
} from "../../src/model/status/reasons.ts";
import * as texts from "../../src/model/status/stored-texts.ts";
import { StatusExtensionCodec, UpdateStatusCodec } from "../../src/wire/generated/codecs.ts";
import { serviceView } from "../../src/api/json/service-json.ts";

const { NEW, PENDING, READY, ORPHANED } = TaskState;

test("status reasons: the value decides whatever the text says, also after encoding", (t) => {
  const message = "reworded";
  const update = makeUpdateStatus({ message, unknownFields: encodeReason("ready", message) });
  t.is(canaryPhase(UpdateStatusCodec.decode(UpdateStatusCodec.encode(update))), "ready");
  for (const reason of texts.WAIT_REASONS) {
    const unknownFields = encodeReason(reason, message);
    t.is(waitReason(makeTaskStatus({ state: PENDING, err: message, unknownFields })), reason);
    t.is(waitReason(makeTaskStatus({ state: ORPHANED, err: message, unknownFields })), undefined);
  }
  t.is(canaryOf({ Canary: "ready", Message: message }), "ready");
});

test("status reasons: the stored form is a StatusExtension", (t) => {
  t.is(StatusExtensionCodec.decode(encodeReason("volume", "ab")).reason, "volume 3105");
});

test("status reasons: a text that an older leader rewrote overrides the value that it kept", (t) => {
  const update = makeUpdateStatus(canaryFields("starting", "update in progress"));
  t.is(canaryPhase({ ...update, message: "canary failed: update paused" }), "failed");
  t.is(canaryPhase({ ...update, message: "update completed" }), undefined);
  const unknownFields = encodeReason("resources", "insufficient resources on 1 node");
  t.is(
    waitReason(makeTaskStatus({ state: PENDING, err: "volume v is on n1", unknownFields })),
    "volume",
  );
});

test("status reasons: without a known value, the text decides", (t) => {
  const newer = StatusExtensionCodec.encode({ reason: "quota 3105" });
  for (const unknownFields of [undefined, newer, newer.slice(0, 2), Uint8Array.of(72, 1)]) {
    const read = (state: TaskState, err: string) =>
      waitReason(makeTaskStatus({ state, err, unknownFields }));
    t.is(read(PENDING, "ab"), "no_node");
    t.is(read(PENDING, ""), undefined);
    t.is(read(PENDING, "insufficient resources on 2 nodes; missing plugin on 1 node"), "plugin");
    t.is(read(NEW, "no free address"), "network");
    t.is(read(READY, "at most one may run: waiting"), "lease");
  }
  t.is(canaryOf({ Message: "canary ready: continue" }), "ready");
});

test("status reasons: the words that released nodes and clients match are unchanged", (t) => {
  t.is(canaryFields("ready", "x").message, "canary ready: x");
  t.like(
    { ...texts },
    {
      LEASE_WAIT: "at most one may run",
      INTERRUPTED: "interrupted by a shutdown of the engine or host",
      OUT_OF_MEMORY: "out of memory",
      PULL_FAILURE: "failure to pull the image on",
      ENFORCER_MESSAGE: "task rejected by constraint enforcer",
      AWAITING_ADOPTION: "waiting for the node after a restore",
    },
  );
});

test("status reasons: a warning after an exit does not hide its cause", (t) => {
  t.is(texts.failureIn("task: non-zero exit (137): out of memory; no swap limit"), "outOfMemory");
  t.is(texts.exitCodeIn("task: non-zero exit (137); no swap limit"), 137);
  t.is(texts.exitCodeIn("task: non-zero exit (137): out of memory"), undefined);
});

test("status reasons: the API returns a canary's phase", (t) => {
  const updateStatus = makeUpdateStatus(canaryFields("ready", "x"));

  t.like(serviceView.write({ service: makeService({ updateStatus }) }), {
    UpdateStatus: { Canary: "ready" },
  });
});
