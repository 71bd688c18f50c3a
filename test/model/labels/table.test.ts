import { readFileSync } from "node:fs";
import test from "ava";
import { isDirty } from "../../../src/manager/orchestrator/dirty.ts";
import {
  makeAnnotations,
  makeContainerSpec,
  makeEndpoint,
  makeEndpointSpec,
  makePortConfig,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskSpec,
  makeVersion,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { ALL_LABELS, LABELS, settingsOf } from "../../../src/model/labels/table.ts";
import { gatesFor } from "../../../src/model/node/feature-gate.ts";
import { featuresNeededBy } from "../../../src/model/node/feature-use.ts";
import { FEATURES, type Feature } from "../../../src/model/node/features.ts";
import { KEYS_PAGE, PAGE, labelsPage } from "../../../tools/labels-page/render.ts";
import { filesUnder } from "../../support/project-files.ts";

const ROWS = "src/model/labels/rows/";
const sources = [...filesUnder("src"), ...filesUnder("bin")]
  .filter((path) => /\.tsx?$/.test(path) && !path.startsWith(ROWS))
  .map((path) => ({ path, text: readFileSync(path, "utf8") }));

/** Protobuf packages, the socket and a host name. */
const NO_LABEL = /^skein\.(?:v\d|sock$|localhost$)/;

function keysWithoutRow(text: string): readonly string[] {
  const keys = text.match(/(?:\bio\.)?(?<![\w-])skein\.[\w.-]*\w/g) ?? [];
  return keys.filter(
    (key) =>
      !NO_LABEL.test(key) &&
      !ALL_LABELS.some((row) => row.matches(key) || key === row.key + (row.suffix?.name ?? "")),
  );
}

test("labels: every skein.* key in src/ has a row", (t) => {
  const missing = sources.flatMap(({ path, text }) =>
    keysWithoutRow(text).map((key) => `${path}: ${key}`),
  );

  t.deepEqual(missing, [], "add a row in src/model/labels/rows");
  t.deepEqual(keysWithoutRow('labels["skein.cron"] ?? `io.skein.new.${a}` ?? "skein.drain"'), [
    "skein.cron",
    "io.skein.new",
  ]);
});

test("labels: src/ reads every row, and repeats no key as a string", (t) => {
  const unused = Object.keys(LABELS).filter(
    (name) => !sources.some(({ text }) => new RegExp(`LABELS\\.${name}\\b`).test(text)),
  );
  const repeated = ALL_LABELS.filter(({ key }) => key.includes("skein.")).flatMap(({ key }) =>
    sources.filter(({ text }) => text.includes(`"${key}"`)).map(({ path }) => `${path}: ${key}`),
  );

  t.deepEqual({ unused, repeated }, { unused: [], repeated: [] });
});

test("labels: keys, flags and Compose keys are unique, and examples are valid", (t) => {
  const options = settingsOf().flatMap(({ setting }) => setting.option ?? []);
  for (const names of [
    ALL_LABELS.map(({ key }) => key),
    options.map(({ flag }) => flag),
    options.flatMap(({ composeKey }) => composeKey ?? []),
  ]) {
    t.deepEqual([...new Set(names)], names);
  }
  for (const { key, type, setting } of settingsOf()) {
    if (setting.option) t.true(type.parse(setting.option.example[0]).ok, key);
  }
});

test("labels: read returns a typed value, and the default for a missing or invalid one", (t) => {
  const read = (text: string): number => LABELS.drainLimit.read({ "skein.drain.limit": text });

  t.deepEqual([read("90s"), read("0"), read("soon")], [90_000, 0, 300_000]);
  t.is(LABELS.drainLimit.read(undefined), 300_000);
  t.is(LABELS.drainLimit.find({}), undefined);
});

/** Valid values of the settings that have no example. */
const VALUES: Readonly<Record<string, string>> = {
  "skein.address": "172.30.0.53",
  [LABELS.entryZone.key]: "example.org",
  [LABELS.entryNames.key]: "shop.example.org",
  "skein.publish": "127.0.0.1",
  "skein.network": "back",
  "skein.archives": "true",
  "skein.directories": '{"data":"/srv/data"}',
  "skein.origins": '{"data":"/srv/data"}',
  "skein.volumes.group": '{"names":["data"]}',
  "skein.relabel": "/data:z",
  "skein.post-start": '[{"command":["a"]}]',
  "skein.pre-stop": '[{"command":["a"]}]',
};

const endpoint = makeEndpointSpec({
  ports: [makePortConfig({ targetPort: 80, publishedPort: 80 })],
});

function specWith(scope: "service" | "container", labels: Record<string, string>): ServiceSpec {
  return makeServiceSpec({
    annotations: makeAnnotations(scope === "service" ? { labels } : {}),
    task: makeTaskSpec({ container: makeContainerSpec(scope === "service" ? {} : { labels }) }),
    endpoint,
  });
}

function taskOf(spec: ServiceSpec): Task {
  return makeTask({
    spec: spec.task,
    serviceAnnotations: spec.annotations,
    endpoint: makeEndpoint({ spec: endpoint }),
    specVersion: makeVersion({ index: 1 }),
  });
}

/** The settings of a schedule have an effect only on such a job. */
function asScheduledJob(spec: ServiceSpec): ServiceSpec {
  const labels = { [LABELS.schedule.key]: "@daily", ...spec.annotations.labels };
  const annotations = { ...spec.annotations, labels };
  return { ...spec, annotations, replicated: undefined, globalJob: {} };
}

for (const scope of ["service", "container"] as const) {
  for (const { key, setting } of settingsOf(scope)) {
    const spec = specWith(scope, { [key]: setting.option?.example[0] ?? VALUES[key]! });

    test(`labels: a change of ${key} replaces tasks if and only if its row says so`, (t) => {
      const service = makeService({ spec, specVersion: makeVersion({ index: 2 }) });

      t.is(isDirty(service, taskOf(specWith(scope, {})), undefined), setting.replacesTasks);
      t.false(isDirty(service, taskOf(spec), undefined));
    });

    test(`labels: the gate and the scheduler require the feature that the row of ${key} names`, (t) => {
      const { support } = setting;
      const features = Object.entries<Feature>(FEATURES).flatMap(([name, feature]) =>
        typeof support === "object" && support.feature === name ? feature : [],
      );

      const onlyManagers = typeof support === "object" && support.onlyManagers;
      t.deepEqual(featuresNeededBy(taskOf(spec)), onlyManagers ? [] : features);
      const isOfJob = key.startsWith(LABELS.schedule.key);
      // A setting with a feature of its own is added to a job that has a schedule.
      const before = features.includes(FEATURES.schedules)
        ? undefined
        : asScheduledJob(specWith(scope, {}));
      t.deepEqual(
        (isOfJob ? gatesFor(asScheduledJob(spec), before) : gatesFor(spec)).map(
          ({ feature }): Feature => feature,
        ),
        features,
      );
    });
  }
}

test("labels.md and x-skein.md: match the table of labels (regenerate with npm run docs)", async (t) => {
  const pages = [PAGE, KEYS_PAGE].map((path) => readFileSync(path, "utf8"));

  t.deepEqual(pages, [await labelsPage(PAGE), await labelsPage(KEYS_PAGE)]);
  for (const { key } of ALL_LABELS) t.true(pages.join().includes(`\`${key}`), key);
});
