import test from "ava";
import { CALLER_KEY, formatCaller } from "../../../src/model/access/caller.ts";
import { onBehalfOf } from "../../../src/manager/control-api/control-deps.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";

function callerOf(role: NodeRole | undefined, stated: string): unknown {
  return onBehalfOf({
    caller: role === undefined ? undefined : { nodeId: "n1", role, organization: "cluster" },
    remoteAddress: "10.0.0.1:4000",
    metadata: { [CALLER_KEY]: stated },
    signal: new AbortController().signal,
  }).caller;
}

test("caller: a manager may state any name, in ASCII metadata", (t) => {
  const caller = { kind: "certificate", name: "Zoë: 100 %\n" } as const;

  t.regex(formatCaller(caller), /^[!-~]+$/);
  t.deepEqual(callerOf(NodeRole.MANAGER, formatCaller(caller)), { ...caller, via: "n1" });
});

test("caller: a statement by a worker, or without a certificate, is ignored", (t) => {
  t.deepEqual(callerOf(NodeRole.WORKER, "certificate:anna"), { kind: "node", name: "n1" });
  t.deepEqual(callerOf(undefined, "certificate:anna"), {
    kind: "anonymous",
    name: "10.0.0.1:4000",
  });
});

test("caller: an unknown kind or malformed text is anonymous, not the manager", (t) => {
  for (const name of ["passkey:anna", "certificate:%zz", ""])
    t.deepEqual(callerOf(NodeRole.MANAGER, name), { kind: "anonymous", name, via: "n1" });
  t.deepEqual(callerOf(NodeRole.MANAGER, "token:anna"), { kind: "token", name: "anna", via: "n1" });
});
