import test from "ava";
import {
  Mount_Type,
  makeAnnotations,
  makeCluster,
  makeClusterSpec,
  makeContainerSpec,
  makeMount,
  makeReplicatedService,
  makeService,
  makeServiceSpec,
  makeTaskSpec,
  type Annotations,
  type Service,
  UpdateConfig_UpdateOrder,
  makeReplicatedJob,
  makeUpdateConfig,
} from "../../../src/model/generated/types.ts";
import { patienceMs } from "../../../src/model/labels/service-options.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { findLabelError } from "../../../src/model/labels/schema/checks.ts";

function labelled(patience: string | undefined): Annotations {
  return makeAnnotations({
    labels: patience === undefined ? {} : { [LABELS.patience.key]: patience },
  });
}

function service(replicas: number, hasVolume: boolean, patience?: string): Service {
  const mounts = hasVolume ? [makeMount({ type: Mount_Type.VOLUME, source: "data" })] : [];
  return makeService({
    spec: makeServiceSpec({
      annotations: labelled(patience),
      task: makeTaskSpec({ container: makeContainerSpec({ mounts }) }),
      replicated: makeReplicatedService({ replicas }),
    }),
  });
}

function startingFirst(each: Service): Service {
  const update = makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST });
  return { ...each, spec: { ...each.spec, update } };
}

test("patienceMs: tasks without data that may run twice are replaced at once", (t) => {
  t.is(patienceMs(service(2, false), undefined), 0);
  t.is(patienceMs(startingFirst(service(1, false)), undefined), 0);
  t.is(patienceMs(service(1, false), undefined), 10_000);
});

test("patienceMs: data, at-most-one tasks and jobs wait 30 s", (t) => {
  const { spec } = service(1, false);
  const { replicated: _replicated, ...withoutMode } = spec;
  const annotations = makeAnnotations({ labels: { [LABELS.atMostOne.key]: "true" } });
  for (const each of [
    service(2, true),
    startingFirst(service(1, true)),
    makeService({ spec: { ...spec, annotations } }),
    makeService({ spec: { ...withoutMode, replicatedJob: makeReplicatedJob() } }),
  ])
    t.is(patienceMs(each, undefined), 30_000);
});

test("patienceMs: the service's label overrides the cluster's", (t) => {
  const cluster = makeCluster({ spec: makeClusterSpec({ annotations: labelled("2m") }) });
  t.is(patienceMs(service(1, true), cluster), 120_000);
  t.is(patienceMs(startingFirst(service(1, false)), cluster), 120_000);
  t.is(patienceMs(service(2, false), cluster), 0);
  t.is(patienceMs(service(1, true, "0s"), cluster), 0);
  t.is(patienceMs(service(2, false, "10s"), cluster), 10_000);
});

test("findLabelError: a patience must be a duration of at most a day", (t) => {
  t.is(findLabelError("service", { [LABELS.patience.key]: "24h" }), undefined);
  for (const value of ["", "30", "-1s", "25h"])
    t.regex(findLabelError("service", { [LABELS.patience.key]: value }) ?? "", /from 0s to 24h/);
});
