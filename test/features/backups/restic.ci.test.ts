import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, rmSync, truncateSync, writeFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { positionTags } from "../../../src/features/backups/core/sequence.ts";
import { volumeAccess } from "../../../src/features/backups/node/restic/layout.ts";
import { Restic } from "../../../src/features/backups/node/restic/restic.ts";
import { useRestic } from "../../e2e/rig/backup-programs.ts";
import { until } from "../../e2e/rig/shell.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { testNeeding } from "../../support/requirements.ts";
import { resticOf } from "./restic-process.ts";
import { getPriority } from "node:os";

const never = new AbortController().signal;

testNeeding("micromamba", "CAP_SYS_ADMIN")(
  "restic: a kill, a full disk and a wrong key harm no snapshot, and damage is found",
  async (t) => {
    t.timeout(240_000);
    await useRestic();
    const folder = temporaryFolder(t);
    const location = temporaryFolder(t);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=2m", "tmpfs", location]);
    t.teardown(() => void execFileSync("umount", ["--lazy", location]));
    const destination = { location, credentials: "", key: "0123456789abcdef" };
    const access = volumeAccess(destination, "db");
    const restic = new Restic(access);
    let timeMs = 1_700_000_000_123;
    const save = (name: string, data: string | Buffer, size = data.length) => {
      mkdirSync(join(folder, name));
      writeFileSync(join(folder, name, "file"), data);
      truncateSync(join(folder, name, "file"), size);
      return restic.save(
        folder,
        [name],
        { timeMs: timeMs++, tags: [], onProgress: () => undefined },
        never,
      );
    };
    await restic.create(never);
    const spared = await save("old", "old rows");
    await save("expired", "other rows");
    const kept = await save("-new [1]", "rows");

    const killed = t.throwsAsync(save("endless", "", 2 ** 40), { message: /restic was killed/ });
    await until("restic has its lock", () =>
      readdirSync(join(access.url, "locks")).some((name) => name.length === 64),
    );
    const pid = resticOf(process.pid)!;
    t.deepEqual(
      [getPriority(pid), readFileSync(`/proc/${pid}/oom_score_adj`, "utf8")],
      [19, "1000\n"],
    );
    process.kill(pid, "SIGKILL");
    await killed;
    t.deepEqual(readdirSync(join(access.url, "locks")), []);
    await t.throwsAsync(save("large", randomBytes(4 << 20)), {
      message: /no space left on device: enlarge the storage/,
    });
    await restic.removeUnused(never);
    const other = new Restic({ ...volumeAccess(destination, "other"), url: access.url });
    await t.throwsAsync(other.snapshots(never), { code: "permissionDenied" });

    const snapshots = join(access.url, "snapshots");
    execFileSync("mount", ["--bind", "-o", "ro", snapshots, snapshots]);
    await t.throwsAsync(restic.prune("last=1", never), { message: /snapshots/ });
    execFileSync("umount", [snapshots]);
    t.is(await text(restic.dump(spared.id, "/old/file", never)), "old rows");

    await restic.prune("last=1", never, () => [spared.timeMs]);
    t.deepEqual(await restic.snapshots(never), [spared, kept]);
    await restic.prune("last=1", never);
    t.deepEqual(await restic.snapshots(never), [kept]);
    t.is(await text(restic.dump(kept.id, "/-new [1]/file", never)), "rows");
    const tags = ["since=1", ...positionTags(kept, spared.timeMs)];
    const options = { timeMs: spared.timeMs, tags: [tags.join()], onProgress: () => undefined };
    const backdated = await restic.save(folder, ["old"], options, never);
    t.deepEqual(await restic.snapshots(never), [kept, { ...backdated, tags }]);
    const pack = readdirSync(join(access.url, "data"), { recursive: true, encoding: "utf8" }).find(
      (name) => name.includes("/"),
    );
    writeFileSync(join(access.url, "data", pack!), "damage", { flag: "r+" });
    t.log((await t.throwsAsync(restic.verify(100, never), { message: /restic failed: / })).message);
    rmSync(join(access.url, "config"));
    await t.throwsAsync(restic.create(never), { message: /move that directory away/ });
  },
);
