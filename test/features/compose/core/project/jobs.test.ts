import test from "ava";
import { earlierJobs } from "../../../../../src/features/compose/core/up/order.ts";
import { skein } from "../../../../cli/run-in-process.ts";
import { web } from "./samples.ts";
import { composeConfig, runOptions, translate } from "./support.ts";

const job = (fields: string): string => web("", `jobs:\n  report: {image: report, ${fields}}`);

for (const [fields, labels] of [
  ["command: a", { "skein.schedule": "off" }],
  ["triggers: {manual: true}", { "skein.schedule": "off" }],
  ['triggers: {schedule: "@daily"}', { "skein.schedule": "@daily" }],
  [
    'triggers: {schedule: ["0 3 * * *"]}, depends_on: [web]',
    { "skein.schedule": "0 3 * * *", "skein.schedule.catch-up": "168h" },
  ],
  [
    'triggers: {schedule: [{cron: "@daily", timezone: Asia/Tokyo, concurrency: queue, missed_fires: skip}]}',
    {
      "skein.schedule.timezone": "Asia/Tokyo",
      "skein.schedule.overlap": "wait",
      "skein.schedule.catch-up": "0s",
    },
  ],
  [
    'triggers: {schedule: ["@daily"]}, x-skein: {schedule_catch_up: 2h}',
    { "skein.schedule.catch-up": "2h" },
  ],
] as const) {
  test(`jobs: ${fields} makes a scheduled job`, async (t) => {
    const spec = (await translate(job(fields))).spec("report");

    t.like(spec, { Labels: labels, TaskTemplate: { RestartPolicy: { Condition: "none" } } });
    t.truthy(spec.Mode?.ReplicatedJob);
  });
}

for (const [text, message] of [
  [job("imag: a"), /:4:\d+: jobs\.report\.imag: is not a valid key/],
  [job("triggers: {schedule: [soon]}"), /jobs\.report\.triggers\.schedule\.0\.cron: it must be/],
  [job("triggers: {schedule: [{timezone: UTC}]}"), /schedule: has no cron/],
  [job('triggers: {schedule: ["@daily", "@weekly"]}'), /a job has one schedule/],
  [web("triggers: {manual: true}"), /services\.web\.triggers: is a key of jobs/],
  [web("", "jobs: {web: {image: a}}"), /jobs\.web: is both a service and a job/],
  [web("", "jobs: [a]"), /jobs: must be a map/],
  [web("depends_on: [a]", "jobs: {a: {image: a}}"), /the job a runs only on its triggers/],
] as const) {
  test(`jobs: refuses a file with ${message.source}`, async (t) => {
    await t.throwsAsync(translate(text), { message });
  });
}

test("jobs: are included, extended and merged like services, and printed in their section", async (t) => {
  const files = {
    "compose.yaml": `include: [db/compose.yaml]\n${job("extends: web, environment: [A=1]")}`,
    "compose.override.yaml": "jobs: {report: {environment: {B: $HOME}}}",
    "db/compose.yaml": 'jobs: {dump: {build: ., triggers: {schedule: "@daily"}}}',
  };

  const { code, stdout, stderr } = await composeConfig({ files }, "/shop");
  const again = await composeConfig({ files: { "compose.yaml": stdout } }, "/shop");

  t.is(code, 0, stderr);
  const printed = JSON.parse(stdout) as { services: object };
  t.deepEqual(Object.keys(printed.services), ["web"]);
  t.like(printed, {
    jobs: {
      report: { environment: { A: "1", B: "/home/anna" } },
      dump: { build: { context: "/shop/db" }, triggers: { schedule: [{ cron: "@daily" }] } },
    },
  });
  t.deepEqual(JSON.parse(again.stdout), printed);
});

for (const [override, names] of [
  ["jobs: !reset", ["web"]],
  ["jobs: !override {dump: {image: a}}", ["web", "dump"]],
  ["services: !override {app: {image: a}}", ["report", "app"]],
] as const) {
  test(`jobs: ${override} changes only its own section`, async (t) => {
    const { project } = await translate(job("command: a"), { "compose.override.yaml": override });

    t.deepEqual([...project.model.services.keys()], [...names]);
  });
}

test("jobs: one that depends on others runs after them", async (t) => {
  const { project } = await translate(
    web(
      "",
      `jobs:
  mail: {image: a, depends_on: {report: {condition: service_completed_successfully}, dump: {}}}
  report: {image: a, depends_on: [dump, web]}
  dump: {image: a}
  other: {image: a}`,
    ),
  );

  t.deepEqual(earlierJobs(project.model, "mail"), ["dump", "report"]);
  t.deepEqual(earlierJobs(project.model, "dump"), []);
});

test("jobs: compose run refuses a job with manual: false", async (t) => {
  const files = { "compose.yaml": job('triggers: {manual: false, schedule: ["@daily"]}') };

  const { code, stderr } = await skein(["compose", "run", "report"], runOptions({ files }));

  t.is(code, 1);
  t.regex(stderr, /job report runs only on its schedule/);
});

test("jobs: a stack refuses them, and names skein up", async (t) => {
  const { stderr } = await skein(["stack", "config", "-c", "-"], { input: job("command: a") });

  t.regex(stderr, /jobs: is not supported: .*replicated-job\. 'skein up' supports this key/);
});
