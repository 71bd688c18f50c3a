import test from "ava";
import {
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makeTask,
  makeTaskSpec,
  type ContainerSpec,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { containerConfig } from "../../../../src/worker/engine/docker/container-config.ts";

const PROJECT = { [LABELS.composeService.key]: "app" };
const VOLUME = makeMount({ type: Mount_Type.VOLUME, source: "data", target: "/data" });

function scoreOf(labels: Record<string, string>, container: Partial<ContainerSpec> = {}): unknown {
  const spec = makeTaskSpec({ container: makeContainerSpec(container) });
  const task = makeTask({ spec, serviceAnnotations: makeAnnotations({ labels }) });
  return (containerConfig(task, "node")["HostConfig"] as Record<string, unknown>)["OomScoreAdj"];
}

test("OOM score: only a project's task without data and without a score gets a higher one", (t) => {
  t.is(scoreOf(PROJECT), 900);
  t.is(scoreOf(PROJECT, { mounts: [{ ...VOLUME, readonly: true }] }), 900);
  t.is(scoreOf(PROJECT, { mounts: [VOLUME] }), undefined);
  t.is(scoreOf(PROJECT, { oomScoreAdj: -5 }), -5);
  t.is(scoreOf({ ...PROJECT, [LABELS.composeOomZero.key]: "true" }), undefined);
  t.is(scoreOf({}), undefined);
});
