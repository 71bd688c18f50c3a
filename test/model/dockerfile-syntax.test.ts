import test from "ava";
import { syntaxAdvice } from "../../src/model/images/dockerfile-syntax.ts";

test("syntaxAdvice: only an engine that is known to be old gets it", (t) => {
  t.regex(syntaxAdvice("20.10.24+dfsg1") ?? "", /^Docker 20.10.24.*# syntax=/);
  t.deepEqual(["26.1.5", "", "dev"].map(syntaxAdvice), [undefined, undefined, undefined]);
});
