import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { promisify } from "node:util";
import test from "ava";

const page = readFileSync("docs/internals/parity.md", "utf8");
const SPECS = [
  "ServiceSpec",
  "TaskSpec",
  "ContainerSpec",
  "UpdateConfig",
  "RestartPolicy",
  "Placement",
  "PlacementPreference",
  "ResourceRequirements",
  "Resources",
  "EndpointSpec",
  "PortConfig",
  "ReplicatedService",
  "ReplicatedJob",
  "Mount",
  "HealthConfig",
  "NetworkAttachmentConfig",
  "SecretReference",
  "ConfigReference",
];

test("parity: every row cites whole titles of tests that exist", async (t) => {
  const rows = page.split("\n").filter((line) => /^\| (?!---)/.test(line));
  const bodies = rows.filter((row) => !/\| test +\|$/.test(row));
  t.true(bodies.length > 60);
  const citations = bodies.flatMap((row) => row.split("|").at(-2)?.trim().split("<br>") ?? []);

  t.deepEqual(await unknownAmong(citations), []);
});

test("parity: a part of a title, a template and a helper file are not tests", async (t) => {
  const file = "`test/model/constraint.test.ts`";
  const invalid = [
    `${file}: true`,
    `${file}: satisfiesAll: node.id==abc`,
    `${file}: satisfiesAll: \${text} is \${expected}`,
    "`test/support/build.ts`: node",
    "`test/missing.test.ts`: a title",
    "",
  ];

  t.deepEqual(
    await unknownAmong([`${file}: satisfiesAll: node.id==abc is true`, ...invalid]),
    invalid,
  );
});

/** Returns the citations that are not of the form "`FILE`: TITLE" for an existing test. */
async function unknownAmong(citations: readonly string[]): Promise<readonly string[]> {
  const cited = citations.flatMap((each) => /^`(test\/[^`]+\.test\.ts)`: /.exec(each)?.[1] ?? []);
  const paths = [...new Set(cited)].filter((path) => existsSync(path));
  const compiled = (path: string): string => `build/${path.replace(/\.ts$/, ".js")}`;
  const lister = ["build/test/support/list-titles.js", ...paths.map(compiled)];
  const { stdout } = await promisify(execFile)(process.execPath, lister);
  const titles = JSON.parse(stdout) as Readonly<Record<string, readonly string[]>>;
  const known = new Set(
    paths.flatMap((path) => titles[compiled(path)]?.map((title) => `\`${path}\`: ${title}`)),
  );
  return citations.filter((each) => !known.has(each));
}

test("parity: no field of a service's spec is missing", (t) => {
  const protos = ["specs", "types"].map((name) => readFileSync(`proto/${name}.proto`, "utf8"));
  const text = protos.join("\n").replace(/\/\/.*$/gm, "");
  for (const spec of SPECS) {
    const fields = fieldsOf(text, spec);
    t.true(fields.length > 0, `no message ${spec}`);
    for (const field of fields) {
      t.true(
        page.includes(`\`${spec}.${field}\``),
        `docs/internals/parity.md lacks ${spec}.${field}`,
      );
    }
  }
});

/** Returns the field names of a message, including oneofs but not nested types. */
function fieldsOf(text: string, message: string): readonly string[] {
  const start = text.indexOf(`message ${message} {`);
  if (start < 0) return [];
  const fields: string[] = [];
  let depth = 0;
  let nested = 0; // Depth of the enclosing nested message or enum.
  for (const line of text.slice(start).split("\n")) {
    const opensType = /^\s*(message|enum) \w+ \{/.test(line);
    if (opensType && depth > 0 && nested === 0) nested = depth + 1;
    depth += line.split("{").length - line.split("}").length;
    const [, field] =
      /^\s*(?:repeated |optional )?(?:map<[^>]*>|[\w.]+) (\w+) = \d+/.exec(line) ?? [];
    if (field !== undefined && nested === 0) fields.push(field);
    if (nested > 0 && depth < nested) nested = 0;
    if (depth <= 0) break;
  }
  return fields;
}
