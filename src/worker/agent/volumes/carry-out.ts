import { OperationalError } from "../../../base/errors.ts";
import {
  makeImagePull,
  makeVolumeChunk,
  makeVolumeFacts,
  type Task,
  type VolumeChunk,
  type VolumeFacts,
  type VolumeOrder,
  type VolumeReply,
  type Unlisted,
} from "../../../model/generated/types.ts";
import type { Engine, EngineVolume, EngineVolumes, DirectoryTarget } from "../../engine/engine.ts";
import { isOtherData } from "../../../model/task/data-identity.ts";
import type { BackupOrderName, PoolOrderName } from "../../../model/task/order-table.ts";
import { composeOrder } from "./compose-orders.ts";
import { convertOrder } from "./convert-order.ts";
import { oldFilesOrder } from "./old-files-order.ts";
import type { PoolCopies } from "./copy-reader.ts";

/** Carries out the orders that have a repository. */
export type BackupOrders = (call: OrderCall) => AsyncIterable<Partial<VolumeReply>>;

/** Gives a volume its staged files, and its present ones to the new volume `kept`. It cannot be cancelled. */
export type Replacement = (kept: string) => Promise<void>;

/** The agent's entry to src/features/standby. */
export interface AgentPools extends PoolCopies {
  /** Mounts the pools of the task's volumes. With a standby, it creates the new volumes in one. */
  prepare(task: Task, signal: AbortSignal): Promise<void>;
  /** Records on the disk that a task is about to start on the pool. */
  markUsed(poolId: string, signal: AbortSignal): Promise<void>;
  carryOut(call: OrderCall): AsyncIterable<Partial<VolumeReply>>;
  /** Copies the call's staging volume into the pool of `name`. Returns undefined without a usable pool. */
  stageReplacement(call: OrderCall, name: string): Promise<Replacement | undefined>;
  /** Returns a test that holds once each standby has been sent a snapshot from after its tasks' end. */
  watchSends(haveStopped: HaveStopped): () => boolean;
}

/** True if a shutdown has stopped every task that could write to these volumes. It stays true. */
export type HaveStopped = (names: readonly string[]) => boolean;

export interface OrderCall {
  readonly backupOrders?: BackupOrders;
  readonly pools?: AgentPools | undefined;
  readonly volumes: EngineVolumes;
  readonly engine: Pick<Engine, "pull">;
  readonly mayRead: boolean;
  readonly order: VolumeOrder;
  /** Name of the volume that receives the data of a `write`. */
  readonly staging: string;
  /** Ends with the order, or with the given signal. */
  readonly input: (signal?: AbortSignal) => AsyncIterable<VolumeChunk>;
  readonly signal: AbortSignal;
}

type Replies = AsyncGenerator<Partial<VolumeReply>, void, undefined>;

/** Yields the output of one order. An error's text follows the node's name in the user's message. */
export async function* carryOut(call: OrderCall): Replies {
  const { volumes, order, signal } = call;
  const [name = ""] = order.names;
  const ofFeature = order.backup
    ? call.backupOrders?.(call)
    : order.pool && call.pools?.carryOut(call);
  if (ofFeature) {
    yield* ofFeature;
    return;
  }
  switch (order.action) {
    case "measure":
      return yield* measure(call);
    case "space":
      return yield { freeBytes: await volumes.freeBytes(signal, directoryOf(order)) };
    case "pull":
      return pull(call);
    case "read":
      return yield* read(call, name);
    case "send":
      return yield* send(call, name);
    case "receive":
      yield* receive(call, name);
      yield { facts: await identify(call, name) };
      return;
    case "write":
      await write(call, name);
      yield { facts: await identify(call, name) };
      return;
    case "convert":
    case "put-back":
      return yield* convertOrder(call);
    case "list-old-files":
    case "remove-old-files":
      return yield* oldFilesOrder(call);
    case "tag-images":
    case "leave-containers":
    case "list-networks":
    case "stop-compose":
    case "start-compose":
    case "remove-compose":
      return yield* composeOrder(volumes.compose, order, signal);
    case "identify":
      return yield { facts: await identify(call, name) };
    case "guard":
      return volumes.guard(order.names, signal);
    case "link":
      return volumes.link(name, order.path, signal);
    case "update":
      return update(call, name);
    case "mark":
    case "unmark":
      return volumes.mark(name, order.action === "mark", signal);
    case "remove":
      return volumes.remove(name, signal);
    default:
      order.action satisfies BackupOrderName | PoolOrderName | Unlisted;
      throw new OperationalError("unimplemented", `it cannot ${order.action} volumes: upgrade it`);
  }
}

async function pull({ engine, order, signal }: OrderCall): Promise<void> {
  for (const [image, registryAuth] of Object.entries(order.images))
    await engine.pull?.(makeImagePull({ image, registryAuth }), signal);
}

async function update({ volumes, staging, input, signal }: OrderCall, name: string): Promise<void> {
  await volumes.stage(staging, archiveIn(input()[Symbol.asyncIterator]()), signal);
  // Not cancelled with the order: that would leave a mix of old and new files.
  await volumes.update(staging, name, new AbortController().signal);
}

async function* measure(call: OrderCall): Replies {
  const { volumes, order, signal } = call;
  if (order.verify) checkReadable(call);
  if (order.onlySizes)
    for await (const size of volumes.sizes(order.names, signal))
      yield { facts: makeVolumeFacts(size) };
  else for (const name of order.names) yield { facts: await volumes.measure(name, signal) };
}

function directoryOf(order: VolumeOrder): DirectoryTarget | undefined {
  return order.path === "" ? undefined : order;
}

export function checkReadable({ mayRead }: OrderCall): void {
  if (!mayRead)
    throw new OperationalError("permissionDenied", "its daemon runs with --no-remote-containers");
}

/** Returns the volume. Throws unless it may be read, and has the recorded data. */
export async function checkSource(
  call: OrderCall,
  name: string,
  identity: string,
): Promise<EngineVolume | undefined> {
  checkReadable(call);
  const volume = await call.volumes.inspect(name, call.signal);
  // The leader's inventory may predate a reboot without the volume's disk.
  if (isOtherData(identity, volume?.identity ?? ""))
    throw new OperationalError(
      "failedPrecondition",
      `volume ${name} was created again: see "skein volume ls"`,
    );
  return volume;
}

async function* read(call: OrderCall, name: string): Replies {
  const { volumes, order, signal } = call;
  await checkSource(call, name, order.identity);
  if (!order.live) await volumes.checkUnused(name, signal);
  yield* partOf(volumes.read(name, order.live, signal));
  // Read after the archive, so that it differs from the copy's if anything has changed since.
  const fingerprint = order.verify ? await volumes.fingerprint(name, signal) : "";
  if (!order.live) await volumes.checkUnused(name, signal);
  if (order.verify) yield { chunk: makeVolumeChunk({ fingerprint }) };
}

async function write(call: OrderCall, name: string): Promise<void> {
  const { volumes, order, staging, input, signal } = call;
  const chunks = input()[Symbol.asyncIterator]();
  await volumes.stage(staging, archiveIn(chunks), signal, directoryOf(order));
  if (order.verify) await verify(await volumes.fingerprint(staging, signal), chunks);
  await publish(call, name);
}

/** `VolumeChunk` describes the exchange with `receive`. */
async function* send(call: OrderCall, name: string): Replies {
  const { volumes, input, signal } = call;
  await checkSource(call, name, call.order.identity);
  const sender = await volumes.send(name, signal);
  yield* partOf(sender.firstPass());
  const chunks = input()[Symbol.asyncIterator]();
  await sender.compare(archiveIn(chunks));
  yield* partOf([]);
  await nextChunk(chunks); // The services have stopped.
  await checkSource(call, name, call.order.identity);
  await volumes.checkUnused(name, signal);
  const { kept, archive } = await sender.secondPass();
  yield* partOf(kept);
  yield* partOf(archive);
  const fingerprint = await sender.fingerprint();
  await volumes.checkUnused(name, signal);
  yield { chunk: makeVolumeChunk({ fingerprint }) };
}

async function* receive(call: OrderCall, name: string): Replies {
  const { volumes, order, staging, input, signal } = call;
  const receiver = await volumes.receive(staging, signal, directoryOf(order));
  const chunks = input()[Symbol.asyncIterator]();
  yield* partOf(receiver.firstPass(archiveIn(chunks)));
  await nextChunk(chunks); // The source has compared the digests.
  await receiver.secondPass({ kept: archiveIn(chunks), archive: archiveIn(chunks) });
  await verify(await receiver.fingerprint(), chunks);
  await publish(call, name);
}

export async function* partOf(bytes: AsyncIterable<Uint8Array> | readonly Uint8Array[]): Replies {
  for await (const data of bytes) yield { chunk: makeVolumeChunk({ data }) };
  yield { chunk: makeVolumeChunk({ isEnd: true }) };
}

async function verify(own: string, chunks: AsyncIterator<VolumeChunk>): Promise<void> {
  if (own !== (await nextChunk(chunks)).fingerprint)
    throw new OperationalError(
      "dataLoss",
      "the copy differs from the source: stop whatever writes to the volume, and check both disks",
    );
}

async function publish(
  { volumes, order, staging, signal }: OrderCall,
  name: string,
): Promise<void> {
  if (order.path !== "") {
    await volumes.publishDirectory(staging, name, order, signal);
    return;
  }
  if (order.replace) await volumes.remove(name, signal);
  await volumes.publish(staging, name, order.labels, signal);
}

export async function identify({ volumes, signal }: OrderCall, name: string): Promise<VolumeFacts> {
  return makeVolumeFacts({ name, identity: (await volumes.inspect(name, signal))?.identity ?? "" });
}

export async function* archiveIn(chunks: AsyncIterator<VolumeChunk>): AsyncGenerator<Uint8Array> {
  for (let chunk = await nextChunk(chunks); !chunk.isEnd; chunk = await nextChunk(chunks))
    yield chunk.data;
}

export async function nextChunk(chunks: AsyncIterator<VolumeChunk>): Promise<VolumeChunk> {
  const next = await chunks.next();
  if (next.done === true) throw new OperationalError("unavailable", "the data ended early");
  return next.value;
}
