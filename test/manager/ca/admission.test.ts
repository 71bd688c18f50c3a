import test from "ava";
import { roleOfToken } from "../../../src/manager/ca/admission.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";

const TOKENS = { worker: "worker-token", manager: "manager-token" };
const REFUSAL = { message: /valid join token/ };

test("roleOfToken: each token grants its own role", (t) => {
  t.is(roleOfToken(TOKENS, TOKENS.worker), NodeRole.WORKER);
  t.is(roleOfToken(TOKENS, TOKENS.manager), NodeRole.MANAGER);
});

test("roleOfToken: rejects a shortened, extended or changed token", (t) => {
  for (const token of ["", "worker-toke", "worker-token2", "Worker-token"]) {
    t.throws(() => roleOfToken(TOKENS, token), REFUSAL, token);
  }
});

test("roleOfToken: a cluster without tokens rejects the empty token", (t) => {
  t.throws(() => roleOfToken(undefined, ""), REFUSAL);
});
