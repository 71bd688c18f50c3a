import test from "ava";
import * as fc from "fast-check";
import { interpolateAs } from "../../../../src/features/compose/core/interpolate.ts";
import { holds } from "../../../support/properties.ts";

const VARIABLES: Readonly<Record<string, string>> = { A: "one", EMPTY: "", B_2: "two" };
const lookup = (name: string): string | undefined => VARIABLES[name];

const REPLACED: Readonly<Record<string, string>> = {
  "no variable": "no variable",
  $A: "one",
  "${A}": "one",
  $A$B_2: "onetwo",
  "$A-$A": "one-one",
  "x${A}y": "xoney",
  $$A: "$A",
  $$$A: "$one",
  "$${A}": "${A}",
  "${EMPTY}": "",
  "${EMPTY:-default}": "default",
  "${EMPTY-default}": "",
  "${NONE:-default}": "default",
  "${NONE-default}": "default",
  "${NONE:-}": "",
  "${A:-default}": "one",
  "${A:+instead}": "instead",
  "${EMPTY:+instead}": "",
  "${EMPTY+instead}": "instead",
  "${NONE+instead}": "",
  "${NONE:-${A}}": "one",
  "${NONE:-${EMPTY:-${B_2}}}": "two",
  "${NONE:-a ${A} b} c": "a one b c",
  "${NONE:-$$}": "$",
  "${NONE:-http://x:80/?a=b}": "http://x:80/?a=b",
  "${A:?must be set}": "one",
  "${EMPTY?must be set}": "",
  "${A:-${NONE:?never asked}}": "one",
};

for (const [text, expected] of Object.entries(REPLACED)) {
  test(`interpolate: ${text} is ${JSON.stringify(expected)}`, (t) => {
    t.deepEqual(interpolateAs("stack", text, lookup), {
      ok: true,
      value: { text: expected, unset: [] },
    });
  });
}

const REFUSED: Readonly<Record<string, RegExp>> = {
  "${NONE:?set it}": /required variable NONE is missing a value: set it/,
  "${EMPTY:?}": /required variable EMPTY is missing a value/,
  "${NONE?}": /required variable NONE/,
  "${A": /missing "}"/,
  "${A:-x": /never closed/,
  "${}": /not followed by the name/,
  $5: /write "\$\$" for a dollar/,
  "cost: $": /is not a variable/,
  "${A!x}": /missing "}"/,
  "${NONE:-${A}": /never closed/,
};

for (const [text, expected] of Object.entries(REFUSED)) {
  test(`interpolate: refuses ${text}`, (t) => {
    const { ok, error } = interpolateAs("stack", text, lookup) as { ok: boolean; error: string };
    t.false(ok);
    t.regex(error, expected);
  });
}

test("interpolate: rejects defaults nested more than 100 levels deep", (t) => {
  const { ok, error } = interpolateAs("stack", "${A:-".repeat(100_000), lookup) as {
    ok: boolean;
    error: string;
  };
  t.false(ok);
  t.regex(error, /nested too deep: at most 100 levels/);
});

test("interpolate: reports unset variables that have no default", (t) => {
  t.deepEqual(interpolateAs("stack", "$NONE ${NOR} ${NONE} ${A:-$UNUSED}", lookup), {
    ok: true,
    value: { text: "   one", unset: ["NONE", "NOR"] },
  });
});

test("interpolate: text with escaped dollar signs round-trips", async (t) => {
  await holds(
    t,
    fc.property(fc.string(), (text) => {
      const read = interpolateAs("stack", text.replaceAll("$", "$$$$"), lookup);
      return read.ok && read.value.text === text;
    }),
  );
});

test("interpolate: nested defaults expand to the innermost text", async (t) => {
  await holds(
    t,
    fc.property(fc.stringMatching(/^[^${}]*$/), fc.nat(20), (text, depth) => {
      const nested = "${NONE:-".repeat(depth) + text + "}".repeat(depth);
      const read = interpolateAs("stack", nested, lookup);
      return read.ok && read.value.text === text;
    }),
  );
});

test("interpolate: never throws or hangs on arbitrary input", async (t) => {
  const piece = fc.constantFrom("$", "{", "}", ":", "-", "?", "+", "A", "NONE", " ");
  await holds(
    t,
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      interpolateAs("stack", pieces.join(""), lookup);
    }),
  );
});
