import { errorCodeOf } from "../../../base/errors.ts";
import { summaryIn } from "../../../manager/control-api/volumes.ts";
import { sourceOf, uncreatedOn } from "../../../manager/volumes/core/move-plan.ts";
import { isExternal } from "../../../manager/volumes/core/volume-view.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { CopyVolumeRequest, Node } from "../../../model/generated/types.ts";
import { readOrder, type CommandCall } from "./command-call.ts";

const BLOCK_BYTES = 512;
/** Covers the top directory's entry with its extended attributes. */
const HEAD_BYTES = 128 << 10;

/** True if a copy would displace no file. In doubt, false. */
export async function isVacant(
  call: CommandCall,
  node: Node,
  { target, path }: CopyVolumeRequest,
): Promise<boolean> {
  const { store, relay, signal } = call;
  if (path !== "")
    return relay.call(node, { action: "space", path }, signal).then(() => true, falseIfRefused);
  const {
    copies,
    services,
    standby,
    survivors,
    path: directory,
  } = store.view((tx) => summaryIn(tx, target));
  if (directory !== "" || store.view((tx) => isExternal(volumeView(tx), target))) return false;
  if (survivors.some(({ isOffered }) => isOffered)) return false;
  if (copies.length === 0) return true;
  if (copies.length > 1 || services.length > 0 || standby) return false;
  if (store.view((tx) => uncreatedOn(volumeView(tx), target))) return true;
  const holder = holderOf(call, target);
  return holder !== undefined && isEmpty(call, holder, target).catch(falseIfRefused);
}

/** True if the source has not changed since an earlier copy, or equals the target. Reads all of its files. */
export async function isCopied(
  call: CommandCall,
  { name, target, fingerprint }: CopyVolumeRequest,
): Promise<boolean> {
  if (!holderOf(call, target)) return false;
  const current = await fingerprintOf(call, name).catch(falseIfRefused);
  if (current === false) return false;
  return (
    current === fingerprint || current === (await fingerprintOf(call, target).catch(falseIfRefused))
  );
}

function holderOf({ store }: CommandCall, name: string): Node | undefined {
  const holder = store.view((tx) => sourceOf(volumeView(tx), name, []));
  return holder.ok ? holder.value : undefined;
}

/** The node refuses while a container uses the volume. */
async function fingerprintOf(call: CommandCall, name: string): Promise<string | false> {
  const node = holderOf(call, name);
  if (!node) return false;
  const order = { ...readOrder(call, node, name), verify: true };
  for await (const { chunk } of call.relay.stream(node, order, call.signal))
    if (chunk?.fingerprint) return chunk.fingerprint;
  return false;
}

async function isEmpty(call: CommandCall, node: Node, name: string): Promise<boolean> {
  const head = new Uint8Array(HEAD_BYTES);
  let length = 0;
  for await (const { chunk } of call.relay.stream(node, readOrder(call, node, name), call.signal)) {
    const data = chunk?.data.subarray(0, HEAD_BYTES - length) ?? [];
    head.set(data, length);
    if ((length += data.length) === HEAD_BYTES) break;
  }
  return length === 0 || hasOnlyTopDirectory(head.subarray(0, length));
}

/** Source: POSIX, pax interchange format. The type "x" extends the next header, and "5" is a directory. */
function hasOnlyTopDirectory(archive: Uint8Array): boolean {
  const field = (at: number, bytes: number): string =>
    String.fromCharCode(...archive.subarray(at, at + bytes));
  const typeAt = (block: number): string => field(block * BLOCK_BYTES + 156, 1);
  const top =
    typeAt(0) === "x" ? 1 + Math.ceil(Number.parseInt(field(124, 12), 8) / BLOCK_BYTES) : 0;
  return (
    typeAt(top) === "5" && field((top + 1) * BLOCK_BYTES, BLOCK_BYTES) === "\0".repeat(BLOCK_BYTES)
  );
}

function falseIfRefused(error: unknown): false {
  if (errorCodeOf(error) !== "failedPrecondition") throw error;
  return false;
}
