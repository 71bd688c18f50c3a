import { readFileSync } from "node:fs";
import { Ajv } from "ajv";
import test from "ava";
import { parse, parseDocument } from "yaml";
import { readProject } from "../../../../src/features/compose/cli/files/read-project.ts";
import { exampleOf, settingKeys } from "../../../../src/features/compose/core/x-skein/keys.ts";
import { SCHEMA } from "../../../../tools/labels-page/render.ts";
import { inProcessCli, skein } from "../../../cli/run-in-process.ts";
import { projectFiles } from "../../../support/project-files.ts";

const schema = readFileSync(SCHEMA, "utf8");
const validate = new Ajv({
  strict: true,
  allowUnionTypes: true,
  keywords: ["errorMessage"],
}).compile(JSON.parse(schema));

const passesSchema = (text: string): boolean => validate(parse(text, { merge: true }));
const inService = (line: string): string =>
  `services:\n  web:\n    image: a\n    x-skein:\n      ${line}`;

/** True if Skein reads the file without an error or a warning. */
async function passesSkein(text: string): Promise<boolean> {
  const cli = inProcessCli({ files: { "/shop/compose.yaml": text }, folder: "/shop" });
  return readProject(cli, {}).then(
    () => cli.stderr.text === "",
    () => false,
  );
}

test("x-skein: the schema is what skein help prints (regenerate with npm run docs)", async (t) => {
  t.like(await skein(["help", "x-skein", "--json"]), { code: 0, stdout: schema });
  t.like(await skein(["help", "x-skein", "route"]), { code: 125, stdout: "" });
});

test("x-skein: the help has each key with a valid example, and fits the terminal", async (t) => {
  const { stdout } = await skein(["help", "x-skein"], { columns: 60 });

  t.true(stdout.split("\n").every(({ length }) => length <= 60));
  for (const key of settingKeys()) {
    const example = exampleOf(key);
    t.true(stdout.includes(`\n  ${example}\n`), example);
    t.true(stdout.replace(/\s+/g, " ").includes(key.description), example);
    t.true(passesSchema(inService(example)), example);
    t.is(key.row.setting.option?.flag, key.name.replaceAll("_", "-"), "as the page says");
  }
});

test("x-skein: the schema accepts the examples of the manual and the recipes", (t) => {
  const files = projectFiles();
  const read = (path: string): string => readFileSync(path, "utf8");
  const pages = files.filter((path) => /^(docs\/.*|README)\.md$/.test(path)).map(read);
  const blocks = pages.flatMap((page) =>
    [...page.matchAll(/^ *```yaml\n([^]*?)^ *```|`(x-skein: \{[^`]*\})`/gm)].map(
      ([, block, inline]) => block ?? `web: { ${inline} }`,
    ),
  );
  const recipes = files.filter((path) => /^deploy\/.*compose\.yaml$/.test(path)).map(read);
  const examples = [...blocks, ...recipes].filter((text) => text.includes("x-skein"));

  t.true(examples.length > 20);
  for (const text of examples) {
    const value = parseDocument(text, { merge: true }).toJS() as Record<string, unknown>;
    // An excerpt begins at a service's name or keys.
    const services = "x-skein" in value ? { web: value } : value;
    t.true(validate("services" in value ? value : { services }), text);
  }
});

const VALUES = [
  ..."0 1 5 0.5 2147483648 true false TRUE t '1' off OFF Auto HOST v2 ~ 90s 1h30m .5h +5m 500us".split(
    " ",
  ),
  ..."1w 7d 20g 1.5GiB 512M 2..10 50% /a a.example.org:80/a".split(" "),
];

test("x-skein: the schema accepts every value that a key's parser accepts", (t) => {
  for (const { name, row } of settingKeys()) {
    for (const value of VALUES) {
      const text = value.replaceAll("'", "");
      if (row.type.parse(row.type.normalize?.(text) ?? text).ok)
        t.true(passesSchema(inService(`${name}: ${value}`)), `${name}: ${value}`);
    }
  }
});

for (const [isValid, texts] of [
  [
    true,
    [
      ...["standby: off", "standby: false", "history: false", "drain:", "x-note: [a]", ""],
      ...["drain: ${DRAIN:-start-first}", "patience: ${P:-5m}", "confirm: ${C:-false}"],
    ].map(inService),
  ],
  [true, ["x-skein: { standby: auto, history: 1w }\nservices: { web: { image: a } }"]],
  [
    false,
    [
      ...["stanby: auto", "skein.drain: start-first", "publish: 127.0.0.1", "- drain"],
      ...["standby: true", "standby: always", "confirm: yes", "route_sticky: 2"],
      ...["route: [a.example.org, b.example.org]", "route: { host: a.example.org }"],
      ...["patience: 30", "patience: 5min", "patience: 1d", "pool_size: big", "shm_size: -1"],
      ...["update_canary: one", "update_canary: 0.5", "autoscale: 2-10", "autoscale: 3"],
    ].map(inService),
  ],
  [
    false,
    ["route: a.example.org", "stanby: auto", "standby: yes"].map(
      (line) => `x-skein: { ${line} }\nservices: { web: { image: a } }`,
    ),
  ],
  [false, ["jobs: { dump: { image: a, triggers: { manual: true }, x-skein: { drain: no } } }"]],
] as const) {
  for (const text of texts) {
    const title = text.replace(inService(""), "").replaceAll("\n", " ");
    test(`x-skein: Skein and the schema both ${isValid ? "accept" : "refuse"} "${title}"`, async (t) => {
      t.deepEqual([await passesSkein(text), passesSchema(text)], [isValid, isValid]);
    });
  }
}
