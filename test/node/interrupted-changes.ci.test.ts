import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { isRoot, testNeeding } from "../support/requirements.ts";
import { address, call, init, start, untilResponse } from "./skeind.ts";

// Makes membership changes fail halfway in real daemons. Root ignores permissions, so as root the
// tests fill the disk or turn a directory into a mount point.
const diskTest = (isRoot ? testNeeding("CAP_SYS_ADMIN") : testNeeding()).serial;

function stateDirectory(t: ExecutionContext): { readonly disk: string; readonly state: string } {
  const disk = mkdtempSync(join(tmpdir(), "skein-interrupted-"));
  t.teardown(() => rmSync(disk, { recursive: true, force: true }));
  if (isRoot) {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=30m", "skein-test", disk]);
    t.teardown(() => execFileSync("umount", ["--lazy", disk]));
  }
  return { disk, state: join(disk, "state") };
}

diskTest("init --force-new-cluster: on a full disk the node keeps its swarm", async (t) => {
  const { disk, state } = stateDirectory(t);
  const skeind = start(t, state);
  await init(skeind);
  const web = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "true" } } };
  const mode = { Mode: { Replicated: { Replicas: 0 } } };
  t.is((await call(skeind, "POST", "/services/create", { ...web, ...mode }))?.status, 201);
  const filler = join(disk, "filler");
  if (isRoot) {
    t.throws(() => execFileSync("dd", ["if=/dev/zero", `of=${filler}`], { stdio: "ignore" }));
  } else chmodSync(state, 0o500);

  const request = { ListenAddr: address, AdvertiseAddr: address, ForceNewCluster: true };
  t.not((await call(skeind, "POST", "/swarm/init", request))?.status, 200);

  if (isRoot) rmSync(filler);
  else chmodSync(state, 0o700);
  const { body } = await untilResponse(skeind, "/services", ({ status }) => status === 200);
  t.is((body as readonly object[]).length, 1);
});

diskTest("leave: can be retried after failing halfway", async (t) => {
  const { state } = stateDirectory(t);
  const skeind = start(t, state);
  await init(skeind);
  const certificates = join(state, "certificates");
  writeFileSync(join(certificates, "kept"), "");
  if (isRoot) execFileSync("mount", ["--bind", certificates, certificates]);
  else chmodSync(certificates, 0o500);
  t.not((await call(skeind, "POST", "/swarm/leave?force=1"))?.status, 200);

  if (isRoot) execFileSync("umount", ["--lazy", certificates]);
  else chmodSync(certificates, 0o700);
  t.is((await call(skeind, "POST", "/swarm/leave?force=1"))?.status, 200);
  await init(skeind);
});
