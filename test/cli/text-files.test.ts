import test from "ava";
import { parseDotEnvAs } from "../../src/features/compose/core/dotenv.ts";
import { decodeText } from "../../src/cli/format/decode-text.ts";
import { readYaml } from "../../src/features/compose/cli/files/read-yaml.ts";
import { parseEnvironmentFile } from "../../src/cli/spec/environment.ts";

// Tests for encodings, line endings and common mistakes in user-edited files.

const FILE = "CERT=\"-----BEGIN\nabc\n-----END\" # mine\nexport NAME='a\nb'\nLAST=é # c\n";
const VARIABLES = new Map([
  ["CERT", "-----BEGIN\nabc\n-----END"],
  ["NAME", "a\nb"],
  ["LAST", "é"],
]);

test("decodeText: decodes UTF-8, UTF-16 with a byte order mark, and CR line endings", (t) => {
  const utf16 = Buffer.from(`\uFEFF${FILE}`, "utf16le");

  t.is(decodeText(Buffer.from(FILE), "a"), FILE);
  t.is(decodeText(Buffer.from(`\uFEFF${FILE}`), "a"), FILE);
  t.is(decodeText(utf16, "a"), FILE);
  t.is(decodeText(Buffer.from(utf16).swap16(), "a"), FILE);
  t.is(decodeText(Buffer.from(FILE.replaceAll("\n", "\r")), "a"), FILE);
});

test("decodeText: rejects other encodings and reports the line number", (t) => {
  const message = "vars.env: line 2 is not valid UTF-8: save the file as UTF-8";
  t.throws(() => decodeText(Buffer.from("A=1\nB=é\n", "latin1"), "vars.env"), { message });
});

test("parseDotEnv: quoted values can span lines, with LF or CRLF", (t) => {
  t.deepEqual(parseDotEnvAs("stack", FILE, undefined), { ok: true, value: VARIABLES });
  t.deepEqual(parseDotEnvAs("stack", FILE.replaceAll("\n", "\r\n"), undefined), {
    ok: true,
    value: VARIABLES,
  });
});

test("parseDotEnv: rejects an unclosed quote and reports the line number", (t) => {
  const error = 'line 2: the value begins with ", which is never closed';
  t.deepEqual(parseDotEnvAs("stack", 'A=1\nB="x\nC=2\n', undefined), { ok: false, error });
});

test("parseEnvironmentFile: rejects an invalid name without quoting the line", (t) => {
  for (const line of ["export A=secret", "A =secret", "=secret", "A secret"]) {
    const message = "web.env: line 3 must be NAME=value, with no whitespace in or after the name";
    t.throws(() => parseEnvironmentFile(`# a\nB=c d\n${line}\n`, {}, "web.env"), { message }, line);
  }
});

test("readYaml: rejects non-scalar and empty keys", (t) => {
  for (const key of ["? [a, b]\n", "? {a: b}\n", "", "? *a\n"]) {
    const read = readYaml(`x: &a b\n${key}: c\n`, "compose.yaml");
    t.regex(read.ok ? "" : read.error, /^compose\.yaml:2:\d+: a key must be a string$/, key);
  }
  t.true(readYaml("NULL: a\n80: b\n", "compose.yaml").ok);
});

test("readYaml: errors explain no-break spaces and excessive nesting", (t) => {
  const error = (text: string): string => {
    const read = readYaml(text, "compose.yaml");
    return read.ok ? "" : read.error;
  };
  t.regex(error("a:\u00A0b\nc: d\n"), /no-break space/);
  t.regex(error("[".repeat(100_000)), /nested too deep: at most 100 levels/);
});
