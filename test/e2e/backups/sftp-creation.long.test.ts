import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { volumeAccess } from "../../../src/features/backups/node/restic/layout.ts";
import { Restic } from "../../../src/features/backups/node/restic/restic.ts";
import { generateKey } from "../../../src/security/backup/generated-key.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { sftpStorage } from "./storage.ts";

const rigTest = await rigTests();
const never = new AbortController().signal;

rigTest("a new repository on SFTP: opens quickly, and is never overwritten", async (t) => {
  await useRestic();
  await using rig = await Rig.up({ hosts: [{ engine: "none" }] });
  const { directory } = rig.host(1);
  const { location } = await sftpStorage(rig.host(1));
  const credentials = readFileSync(join(directory, "credentials"), "utf8");
  const key = generateKey();
  const access = volumeAccess({ location, credentials, key }, "db");
  const [volumes, owner] = [
    join(directory, "storage/volumes"),
    new Restic({ ...access, password: key }),
  ];
  mkdirSync(join(directory, "files"));
  writeFileSync(join(directory, "files/rows"), "rows");

  await owner.create(never, access.password);
  const options = { timeMs: 1_700_000_000_000, tags: [], onProgress: () => undefined };
  const { id } = await new Restic(access).save(directory, ["files"], options, never);
  const stranger = new Restic({ ...access, password: generateKey() });
  await t.throwsAsync(stranger.create(never), { code: "permissionDenied" });

  const keys = join(volumes, "db/keys");
  t.deepEqual(
    readdirSync(keys).map((name) => /"N":(\d+)/.exec(readFileSync(join(keys, name), "utf8"))?.[1]),
    ["1024", "1024"],
  );
  t.deepEqual(readdirSync(volumes), ["db"]);
  t.is(await text(owner.dump(id, "/files/rows", never)), "rows");
  await owner.verify(100, never);
});
