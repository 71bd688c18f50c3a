import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { testNeeding } from "../support/requirements.ts";
import { address, call, init, start, untilResponse, untilSwarm, type Skeind } from "./skeind.ts";

const DISK_BYTES = 16 << 20;

interface NodeJson {
  readonly Status: { readonly State: string; readonly Message?: string };
}

function smallDisk(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), "skein-disk-"));
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "skein-test", path]);
  t.teardown(() => {
    execFileSync("umount", ["--lazy", path]);
    rmSync(path, { recursive: true, force: true });
  });
  return path;
}

async function joinSwarm(
  skeind: Skeind,
  first: Skeind,
  role: string,
  host: number,
): Promise<string> {
  await untilResponse(skeind, "/_ping", ({ status }) => status === 200);
  const swarm = (await call(first, "GET", "/swarm"))?.body as {
    JoinTokens: Record<string, string>;
  };
  const own = address.replace(".99:", `.${host}:`);
  await call(skeind, "POST", "/swarm/join", {
    ListenAddr: own,
    AdvertiseAddr: own,
    RemoteAddrs: [address],
    JoinToken: swarm.JoinTokens[role],
  });
  return (await untilSwarm(skeind, ({ LocalNodeState }) => LocalNodeState === "active")).NodeID;
}

for (const role of ["Worker", "Leader"]) {
  testNeeding("CAP_SYS_ADMIN").serial(
    `daemon: the status of a ${role.toLowerCase()} with a full disk names the cause until it recovers`,
    async (t) => {
      t.timeout(180_000);
      const disks = Array.from({ length: role === "Worker" ? 2 : 3 }, () => smallDisk(t));
      const daemons = disks.map((disk) => start(t, join(disk, "state")));
      const [first, second] = daemons as [Skeind, Skeind];
      await init(first);
      for (const [index, each] of daemons.slice(1).entries())
        await joinSwarm(each, first, role === "Worker" ? role : "Manager", 90 + index);
      const [full, observer] = role === "Worker" ? [second, first] : [first, second];
      const { NodeID: id } = await untilSwarm(full, () => true);
      const untilNode = (matches: (status: NodeJson["Status"]) => boolean): Promise<unknown> =>
        untilResponse(
          observer,
          `/nodes/${id}`,
          ({ status, body }) => status === 200 && matches((body as NodeJson).Status),
        );
      await untilNode(({ State }) => State === "ready");

      const filler = join(disks[daemons.indexOf(full)]!, "filler");
      t.throws(() => writeFileSync(filler, Buffer.alloc(DISK_BYTES)), { code: "ENOSPC" });
      // Small writes may still fit into the last block of a file.
      for (let count = 0; count < 100 && !full.stderr.includes("No space left"); count++) {
        const Env = [`FILLER=${randomBytes(45_000).toString("base64")}`];
        await call(observer, "POST", "/services/create", {
          TaskTemplate: {
            ContainerSpec: { Image: "none", Command: ["true"], Env },
            Placement: { Constraints: [`node.id==${id}`] },
            RestartPolicy: { Condition: "none" },
          },
        });
      }
      await untilNode(
        ({ State, Message = "" }) =>
          State === "down" && /^disk failure: .*No space left/.test(Message),
      );

      rmSync(filler);
      await untilNode(({ State, Message = "" }) => State === "ready" && Message === "");
    },
  );
}
