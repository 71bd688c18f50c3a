import test from "ava";
import { HostKernel } from "../../../../src/worker/network/kernel/host-kernel.ts";
import { MeshSync } from "../../../../src/worker/network/sync/mesh-sync.ts";
import { Repairs } from "../../../../src/worker/network/sync/repairs.ts";
import { OverlayPlan } from "../../../../src/worker/overlay/overlay-plan.ts";
import { SILENT_LOG } from "../../../manager/support/test-store.ts";
import { RecordingLog } from "../../../support/recording-log.ts";

const NEVER = new AbortController().signal;

test("MeshSync: without an ingress network, no table is listed", async (t) => {
  const commands: string[] = [];
  const kernel = new HostKernel(async (argv) => {
    commands.push(argv.join(" "));
    return { code: 0, stdout: "", stderr: "" };
  });
  const mesh = new MeshSync(kernel, new Repairs(SILENT_LOG), SILENT_LOG, "n1");
  await mesh.apply(new OverlayPlan("n1"), [], NEVER);
  t.is(mesh.failure, undefined);
  commands.length = 0;

  await mesh.recordFingerprint(NEVER);

  t.deepEqual(commands, []);
});

test("MeshSync: rules that nft rejects are logged once until they are applied", async (t) => {
  const kernel = new HostKernel(async () => ({ code: 1, stdout: "", stderr: "value too large" }));
  const log = new RecordingLog();
  const mesh = new MeshSync(kernel, new Repairs(SILENT_LOG), log, "n1");

  await mesh.apply(new OverlayPlan("n1"), [], NEVER);
  await mesh.apply(new OverlayPlan("n1"), [], NEVER);

  const failures = log.lines.filter(({ message }) => message === "cannot update the routing mesh");
  t.is(failures.length, 1);
  t.regex(String(failures[0]?.fields.reason), /value too large/);
});
