import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import type { RestoreReport } from "../../../src/api/json/backup-json.ts";
import type { RestoreRequest } from "../../../src/api/node-control.ts";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { never, type Machine } from "../machines.ts";

export const passphrase = Buffer.from("correct horse");

export function temporaryFolder(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), "skein-backup-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

export async function backUp({ daemon }: Machine, allowStale = false): Promise<Buffer> {
  return buffer(await daemon.backup({ passphrase, allowStale }, never));
}

export function restoreRequest({ address }: Machine, file: Buffer): RestoreRequest {
  return {
    file: Readable.from([file]),
    passphrase,
    listenAddress: address,
    advertiseAddress: address,
    availability: NodeSpec_Availability.ACTIVE,
    adopt: false,
    dryRun: false,
  };
}

export function restore(
  machine: Machine,
  file: Buffer,
  change: Partial<RestoreRequest> = {},
): Promise<RestoreReport> {
  return machine.daemon.restore({ ...restoreRequest(machine, file), ...change }, never);
}
