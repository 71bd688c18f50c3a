import { readdirSync, readFileSync } from "node:fs";
import test from "ava";
import * as fc from "fast-check";
import { parseDotEnvAs } from "../../src/features/compose/core/dotenv.ts";
import { loadCompose } from "../../src/features/compose/core/load.ts";
import { scalarAt } from "../../src/features/compose/core/located.ts";
import { ports } from "../../src/features/compose/core/fields/read-port.ts";
import { findingText, Report } from "../../src/features/compose/core/report.ts";
import { parsePublish } from "../../src/cli/flags/publish.ts";
import { readYaml } from "../../src/features/compose/cli/files/read-yaml.ts";
import { parseEnvironmentFile } from "../../src/cli/spec/environment.ts";
import { nearly, stretched } from "../support/mutations.ts";
import { holds } from "../support/properties.ts";
import { hasInvalidValue, orThrown, testParser } from "./text-parser.ts";

const FOLDER = "test/features/compose/stacks";
const STACKS = readdirSync(FOLDER)
  .filter((name) => name.endsWith(".yaml"))
  .map((name) => readFileSync(`${FOLDER}/${name}`, "utf8"));

/** Loads a Compose file and returns its errors. */
function problemsOf(text: string): readonly string[] {
  const read = readYaml(text, "compose.yaml");
  if (!read.ok) return [read.error];
  const lookup = (name: string): string | undefined => (name.startsWith("A") ? name : undefined);
  const { model, errors } = loadCompose([read.value], { lookup, profiles: ["*"] });
  if (errors.length === 0 && hasInvalidValue(Object.values(model)))
    throw new Error("The model contains an invalid value");
  return errors.map(findingText);
}

test("Compose files: a mutated file loads or yields errors with line numbers", async (t) => {
  // Use prefixes of the files: in a long file, one early syntax error would hide the rest.
  const files = fc
    .tuple(fc.constantFrom(...STACKS), fc.nat())
    .map(([text, at]) => firstLines(text, at));
  await holds(
    t,
    fc.property(nearly(files), (text) =>
      problemsOf(text).every((problem) => /^compose\.yaml:\d+:\d+: .{10}/s.test(problem)),
    ),
    1_000,
  );
});

/** Returns at least the first five lines of `text`; `at` selects how many more. */
function firstLines(text: string, at: number): string {
  const lines = text.split("\n");
  return lines.slice(0, 5 + (at % lines.length)).join("\n");
}

test("Compose files: very long input does not hang the parser", (t) => {
  // Shorter than usual: the YAML parser captures a stack trace for every invalid character.
  for (const text of stretched("services:\n  web: {image: [a, *x], command: 'b'}\n", 30_000)) {
    t.true(problemsOf(text).length > 0);
  }
});

test("Compose files: the short port syntax parses the same as --publish", async (t) => {
  const short = fc
    .tuple(fc.integer({ min: 1, max: 65_530 }), fc.nat(3), fc.constantFrom("", "/udp", "/TCP"))
    .map(([port, more, protocol]) => `${port}-${port + more}:${port}-${port + more}${protocol}`);
  const texts = fc.oneof(
    short,
    nearly(fc.oneof(short, fc.constantFrom("80", "8080:80", "53:53/udp"))),
  );
  const at = { file: "compose.yaml", line: 1, column: 1 };
  await holds(
    t,
    fc.property(texts, (text) => {
      const report = new Report();
      const item = scalarAt(at, text);
      const read = ports({ kind: "list", at, items: [item] }, { path: "", report }) ?? [];
      const published = parsePublish(text);
      // Only Compose accepts a host address or spaces, and only the CLI accepts key=value syntax.
      if (report.warnings.length > 0 || /[=\s]/.test(text)) return;
      t.is(report.errors.length === 0, published.ok, JSON.stringify(text));
      if (!published.ok) return;
      t.deepEqual(
        read.map((port) => [port.protocol, port.target, port.published, port.mode]),
        published.value.map((port) => [
          ...[port.Protocol, port.TargetPort, port.PublishedPort, port.PublishMode],
        ]),
      );
    }),
    1_000,
  );
});

/** Quotes a value and escapes all special characters. */
const doubleQuoted = (value: string): string =>
  `"${value
    .replace(/[\\"$]/g, "\\$&")
    .replaceAll("\n", "\\n")
    .replaceAll("\r", "\\r")}"`;

testParser({
  name: "parseDotEnv",
  parse: (text) => parseDotEnvAs("stack", text, undefined),
  valid: fc
    .uniqueArray(fc.tuple(fc.stringMatching(/^[A-Za-z_][A-Za-z0-9_]{0,8}$/), fc.string()), {
      selector: ([name]) => name,
    })
    .map((pairs) => [
      pairs.map(([name, value]) => `${name}=${doubleQuoted(value)}\n`).join(""),
      new Map(pairs),
    ]),
  samples: ["export A='b c' # d\nB=\"e\\nf\"\nC=g # h\n"],
});

testParser({
  name: "parseEnvironmentFile",
  parse: orThrown((text) => parseEnvironmentFile(text, { HOME: "/root" }, "web.env")),
  valid: fc
    .array(
      fc.tuple(fc.stringMatching(/^[A-Za-z_][A-Za-z0-9_]{0,8}$/), fc.stringMatching(/^[^\r\n]*$/)),
    )
    .map((pairs) => {
      const lines = pairs.map((pair) => pair.join("="));
      return [lines.join("\n"), lines];
    }),
  samples: ["# a\nHOME\nB=c d\n"],
});
