import test from "ava";
import { makeContainerSpec, makeTaskSpec } from "../../../src/model/generated/types.ts";
import { Redactor } from "../../../src/node/monitor/redactor.ts";
import { redactLogLine } from "../../../src/node/monitor/support-dump.ts";

test("Redactor: removes overlapping values and single lines of a value", (t) => {
  const redactor = new Redactor();
  const env = ["A=abcdef", "B=defghi", "C=first\r\nsecond", "D=1"];
  redactor.addSpec(makeTaskSpec({ container: makeContainerSpec({ env }) }));
  t.is(redactor.redact("abcdefghi, second, exit 1"), "[redacted], [redacted], exit 1");
});

test("support dump: log lines lose commands and likely values of removed services", (t) => {
  const line = JSON.stringify({
    command: "mysql -phidden",
    path: "/build?buildargs=hidden",
    error: 'invalid "a \\" hidden" in A=hidden at db://user:hidden@host',
  });
  t.notRegex(redactLogLine(line, new Redactor()), /hidden/);
});
