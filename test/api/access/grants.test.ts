import test from "ava";
import { listenersOf } from "../../../src/api/access/listener.ts";
import { callerMetadata, statedCaller } from "../../../src/model/access/caller.ts";
import { ADMIN, commonGrant, grantOfUnits } from "../../../src/model/access/rules/role.ts";
import { tasksFor } from "../../../src/api/access/task-views.ts";
import {
  makeAnnotations,
  makeContainerSpec,
  makeTask,
  makeTaskSpec,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { statusAfter } from "../../../src/worker/task/task-status.ts";

const deployer = (...stacks: string[]) => ({ role: "deployer", stacks }) as const;

test("deployer: a listener names its stacks, and only a deployer's does", (t) => {
  t.deepEqual(listenersOf(["unix:///d,role=deployer,stack=shop,stack=blog"]), [
    { address: "unix:///d", ...deployer("blog", "shop") },
  ]);
  for (const options of [
    ...["role=deployer", "stack=shop", "role=viewer,stack=shop", "deployer,stack=shop"],
    ...["role=deployer,stack=", "role=deployer,stack=shop,blog", "role=deployer,stacks=shop"],
  ])
    t.throws(() => listenersOf([`unix:///d,${options}`]), { message: /stack/ }, options);
  const twice = ["shop", "blog"].map((stack) => `unix:///d,role=deployer,stack=${stack}`);
  t.throws(() => listenersOf(twice), { message: /two roles/ });
});

test("deployer: the units of a certificate add stacks, and a listener removes them", (t) => {
  const units = ["Skein:Deployer:Shop", "skein:deployer:blog", "skein:admin"];
  t.deepEqual(grantOfUnits(units), { ok: true, value: deployer("Shop", "blog") });
  t.false(grantOfUnits(["skein:deployer:a,b"]).ok);
  const common = (...grants: Parameters<typeof commonGrant>): unknown => {
    const result = commonGrant(...grants);
    return result.ok && result.value;
  };
  t.deepEqual(common(deployer("a", "b"), deployer("b", "c")), deployer("b"));
  t.deepEqual(common(ADMIN, deployer("a")), deployer("a"));
  t.false(common(deployer("shop"), deployer("shop_x")));
  t.false(common(deployer("shop"), { role: "viewer" }));
});

test("deployer: its stacks reach the leader with the caller", (t) => {
  const caller = { kind: "token", name: "ci", stacks: ["blog", "shop"] } as const;
  t.deepEqual(statedCaller(callerMetadata(caller)), caller);
});

test("deployer: a remembered list of tasks is not shown to another stack or a viewer", (t) => {
  const serviceAnnotations = makeAnnotations({ labels: { [STACK_LABEL]: "shop" } });
  const spec = makeTaskSpec({ container: makeContainerSpec({ env: ["A=1"] }) });
  const tasks = Array.from({ length: 1000 }, () => makeTask({ serviceAnnotations, spec }));
  const seen = [["shop"], ["shop"], [], ["shop"], ["blog"]].flatMap(
    (stacks) => tasksFor(stacks, tasks)[0]?.spec.container?.env,
  );
  t.deepEqual(seen, ["A=1", "A=1", "A=hidden", "A=1", "A=hidden"]);
});

test("viewer: a task's error omits the options of a mount that failed", (t) => {
  const error = "mount //nas/a:/data, data: username=u,pass=hunter2: permission denied";
  const { err } = statusAfter(makeTask(), { do: "start" }, { kind: "failed", error }, 0);
  t.is(err, "mount //nas/a:/data, data: hidden: permission denied");
});
