import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { realClock } from "../../../src/system/real/clock.ts";
import { HostRules } from "../../../src/worker/network/kernel/host-rules.ts";
import { nsenterPrefix } from "../../../src/worker/network/kernel/namespaces.ts";
import { outputOf, realPrograms } from "../../../src/worker/network/kernel/programs.ts";
import { containerScript } from "../../../src/worker/overlay/container-rules.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;

rigTest("HostRules: lists the flows of a container only if it has any", async (t) => {
  const container = spawn("unshare", ["--net", "sh", "-c", "ip link set lo up; echo; exec cat"]);
  t.teardown(() => void container.kill());
  await once(container.stdout, "data");
  const namespace = { pid: container.pid ?? 0 };
  const run = realPrograms(realClock);
  let listings = 0;
  const rules = new HostRules((argv, ...rest) => {
    if (argv.includes("-L")) listings++;
    return run(argv, ...rest);
  });
  const cleanUp = async (): Promise<number> => {
    listings = 0;
    await rules.forgetFlows(namespace, ["127.0.0.2"], NEVER);
    await rules.resetConnections(namespace, ["127.0.0.2"], NEVER);
    return listings;
  };
  await rules.runRules(namespace, containerScript([]), NEVER);
  const withoutFlows = existsSync("/proc/net/stat/nf_conntrack") ? 0 : 2;
  t.is(await cleanUp(), withoutFlows);

  const send = ["bash", "-c", "echo > /dev/udp/127.0.0.3/9"];
  await outputOf(run, [...(await nsenterPrefix(namespace)), ...send], "", NEVER);
  t.is(await cleanUp(), 2);
});
