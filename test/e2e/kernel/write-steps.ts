// The changes that must survive the power cut. The product syncs a volume's whole file system, so
// the move and the restore end on different disks, and neither can save the other's data.

import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { request, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { run } from "../rig/shell.ts";
import { POWER_CUT } from "../rig/virtual-machine.ts";
import type { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { volumeDirectory } from "../skein/volume-files.ts";
import { DISKS } from "./disks.ts";
import { record } from "./records.ts";
import { UNSYNCED, checksumsOf, skein } from "./scene.ts";

/** Several, so that the log's writes are batched. */
const WRITERS = 3;
const WRITES_BEFORE_CUT = 60;

export async function moveVolume(cluster: Cluster): Promise<void> {
  const checksums = await checksumsOf(cluster.rig.host(1), "moved");
  await skein(cluster, "volume move --detach moved h2");
  record("before", "volume", { name: "moved", home: "h2", checksums });
  await writeUnsynced("h2-volumes");
}

/** Comes after the move, whose mark on the old copy commits the journal of h1's volumes. */
export async function restoreVolume(cluster: Cluster): Promise<void> {
  const h1 = cluster.rig.host(1);
  const checksums = await checksumsOf(h1, "restored");
  const cwd = volumeDirectory(h1, "restored");
  await run(["sh", "-ec", "rm -r rows; echo mistake > table; sync -f ."], { cwd });
  await skein(cluster, "volume restore --yes restored");
  record("before", "volume", { name: "restored", home: "h1", checksums });
  await writeUnsynced("h1-volumes");
}

/** Never resolves: the writes continue until the power is cut. */
export async function writeUntilPowerCut(cluster: Cluster): Promise<void> {
  // If the log's syncs saved other files too, this one would survive.
  await writeUnsynced("h1-state");
  let acknowledged = 0;
  const write = async (_: unknown, writer: number): Promise<void> => {
    for (let count = 0; ; count++) {
      const name = `config-${writer}-${count}`;
      await createConfig(cluster.daemon(1), name);
      record("before", "config", name);
      if (++acknowledged === WRITES_BEFORE_CUT) console.log(POWER_CUT);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

async function createConfig({ socket }: Daemon, name: string): Promise<void> {
  const headers = { "content-type": "application/json" };
  const call = request({ socketPath: socket, method: "POST", path: "/configs/create", headers });
  call.end(JSON.stringify({ Name: name, Data: btoa(name) }));
  const [response] = (await once(call, "response")) as [IncomingMessage];
  assert.equal(response.statusCode, 201, await text(response));
}

async function writeUnsynced(label: string): Promise<void> {
  const { path } = DISKS.find((disk) => disk.label === label)!;
  await writeFile(join(path, UNSYNCED), UNSYNCED);
  record("before", "unsynced", label);
}
