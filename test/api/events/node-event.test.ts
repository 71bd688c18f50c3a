import test from "ava";
import { eventOf } from "../../../src/api/events/swarm-event.ts";
import { heldSpec } from "../../../src/model/node/hold.ts";
import { timestampOf } from "../../../src/model/time.ts";
import { node } from "../../support/build.ts";

test("eventOf: a node's update reports the start of a hold", (t) => {
  const previous = node("n1");
  const object = { ...previous, spec: heldSpec(previous.spec) };
  const { attributes } = eventOf(
    { kind: "node", action: "update", previous, object },
    timestampOf(0),
  );
  t.like(attributes, { "held.old": "false", "held.new": "true", "availability.new": "pause" });
});
