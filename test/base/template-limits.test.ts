import test from "ava";
import { TemplateBudget } from "../../src/base/template/budget.ts";
import { executeTemplate } from "../../src/base/template/execute.ts";
import { parseTemplate } from "../../src/base/template/parse.ts";
import { withoutHanging } from "../support/deadline.ts";

const LABELS = Object.fromEntries(Array.from({ length: 2_000 }, (_, index) => [`k${index}`, "v"]));
const VALUE = { Name: "web", Labels: LABELS, Long: "x".repeat(100_000) };

/** Long enough that parsing in quadratic time would hang. */
const MALFORMED: Readonly<Record<string, readonly [string, RegExp]>> = {
  "1,000,000 words": [`{{${"a ".repeat(1_000_000)}}}`, /^function "a" not defined/],
  "1,000,000 parentheses": [`{{${"(".repeat(1_000_000)}`, /^unclosed action/],
  "50,000 nested branches": ["{{if 1}}".repeat(50_000), /^nested deeper/],
  "50,000 chained branches": [`{{if 0}}${"{{else if 0}}".repeat(50_000)}{{end}}`, /^nested deeper/],
  "an unterminated string": [`{{"${'\\"'.repeat(2_000_000)}`, /^unterminated quoted string/],
  "unterminated comments": ["{{/*".repeat(2_000_000), /^unclosed comment/],
};

/** These must exhaust the budget, which counts steps and characters. */
const EXPENSIVE: Readonly<Record<string, string>> = {
  "nested loops": `${"{{range $.Labels}}".repeat(5)}x${"{{end}}".repeat(5)}`,
  "exponential string growth": `{{$x := "xx"}}${"{{$x := print $x $x}}".repeat(60)}`,
  "a wide column": `{{printf "%999999999d" 1}}`,
  "many wide columns": `{{printf "${"%99999d".repeat(5_000)}"}}`,
  "a huge width argument": `{{printf "%*d" 999999999 1}}`,
  "a column of many zeros": `{{printf "%0999999999d %.999999999d" 1 1}}`,
  "wide columns for each item": `{{printf "%99999s" .Labels}}`,
  "huge padding": "{{pad .Name 999999999 1}}",
  "a long value printed many times": "{{.Long}}".repeat(10_000),
  "long values compared many times": "{{if lt .Long .Long}}{{end}}".repeat(10_000),
  "a map printed many times": "{{.Labels}}".repeat(10_000),
  "many variables in many branches": `${"{{$x := 1}}".repeat(100)}${Array.from({ length: 5_000 }, (_, i) => `{{$x${i} := 1}}{{if 1}}{{end}}`).join("")}`,
};

const CASES = [
  ...Object.entries(MALFORMED),
  ...Object.entries(EXPENSIVE).map(
    ([name, template]) => [name, [template, /^the template is too expensive/]] as const,
  ),
];

for (const [description, [template, reason]] of CASES) {
  test(`template: quickly rejects ${description}`, (t) => {
    const executed = withoutHanging(() => {
      const parsed = parseTemplate(template);
      return parsed.ok ? executeTemplate(parsed.value, VALUE, { strict: true }) : parsed;
    });

    const error = executed.ok ? "" : executed.error;
    t.regex(error, reason);
    t.true(error.length <= 1_000, error);
  });
}

test("template: renders 40,000 actions within the default budget", (t) => {
  const budget = new TemplateBudget();
  const parsed = parseTemplate("{{.Name}} is a name\n".repeat(40_000), budget);
  t.true(parsed.ok);
  if (!parsed.ok) return;
  const executed = executeTemplate(parsed.value, VALUE, { strict: true, budget });

  t.true(executed.ok && executed.value.startsWith("web is a name\nweb"));
});

test("template: parsing is charged for actions and comments, not for text", (t) => {
  const parse = (text: string): boolean => parseTemplate(text, new TemplateBudget(1_000)).ok;

  t.true(parse(`{{.Name}}${"x".repeat(10_000)}`));
  t.false(parse("{{.Name}}".repeat(100)));
  t.false(parse("{{/**/}}".repeat(100)));
});

test("template: a comment may contain quotes and braces", (t) => {
  const parsed = parseTemplate(`a {{- /* it's "one }} */ -}} b`);

  t.deepEqual(parsed, {
    ok: true,
    value: [
      { kind: "text", text: "a" },
      { kind: "text", text: "b" },
    ],
  });
});

test("template: rejects an escaped surrogate, as Go does", (t) => {
  t.like(parseTemplate(String.raw`{{"\ud800"}}`), {
    ok: false,
    error: String.raw`invalid escape "\ud800"`,
  });
});
