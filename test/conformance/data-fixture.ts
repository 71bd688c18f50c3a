import type { ExecutionContext } from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import type { Pools } from "../../src/features/standby/node/pools.ts";
import { STAGING_PREFIX } from "../../src/model/task/named-volumes.ts";
import type { EngineVolumes } from "../../src/worker/engine/engine.ts";

export const { signal } = new AbortController();
export const REFUSED = { instanceOf: OperationalError };
export const SIZE_BYTES = 8 << 20;

/** A host without volumes or pools. A `name` that starts with "/" is a path, and any other a volume. */
export interface DataHost {
  readonly volumes: EngineVolumes;
  readonly pools: Pools;
  /** Differs between the hosts, because real ones share this machine's mount points. */
  readonly poolId: string;
  /** A directory that does not exist yet. */
  readonly path: string;
  /** Creates the volume or directory if needed. */
  write(name: string, text: string): Promise<void>;
  /** For a link, returns its target. */
  read(name: string): Promise<string | undefined>;
  /** Adds data that never changes. */
  fill(name: string, bytes: number): Promise<void>;
}

export type DataCheck = (
  behaviour: string,
  body: (t: ExecutionContext, a: DataHost, b: DataHost) => Promise<void>,
) => void;

/** Moves a volume into a pool, or with "" out of its own. */
export async function relocate(
  { pools, volumes }: DataHost,
  name: string,
  poolId: string,
): Promise<void> {
  const staging = STAGING_PREFIX + name;
  if (poolId !== "") await pools.reserve(poolId, 0, signal);
  const target = await pools.expect(poolId, name, signal);
  await volumes.stage(staging, volumes.read(name, false, signal), signal, target);
  await pools.adopt(poolId, name, staging);
  await volumes.discardStaging(new Set(), signal);
}

export async function addPooled(host: DataHost, name: string, text: string): Promise<void> {
  await host.write(name, text);
  await relocate(host, name, host.poolId);
}

export async function copy(
  from: DataHost,
  to: DataHost,
  snapshot: string,
  base?: string,
): Promise<void> {
  await to.pools.reserve(to.poolId, 0, signal);
  await to.pools.receive(
    to.poolId,
    snapshot,
    from.pools.send(from.poolId, snapshot, base, signal),
    signal,
  );
}

export async function* truncated(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  yield Buffer.concat(chunks).subarray(0, -1);
}

/** Rounds to a multiple of `SIZE_BYTES`, which hides metadata. */
export function copiesIn(bytes: number): number {
  return Math.round(bytes / SIZE_BYTES);
}
