import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  makeListVolumeSummariesResponse,
  makeReportVolumesResponse,
  type Node,
  type VolumeInventory,
  type VolumeSummary,
  type PoolCopy,
} from "../../model/generated/types.ts";
import {
  MAX_INVENTORY_NAMES,
  MAX_VOLUME_NAME_CHARS,
  volumeNameProblem,
} from "../../model/task/named-volumes.ts";
import type { VolumeUse } from "../volumes/core/copies.ts";
import { withoutLostMark } from "../volumes/core/home-change.ts";
import { locationOf, summaryOf, usesByName } from "../volumes/core/summaries.ts";
import { callerIdOf, serve, type Route } from "../../system/rpc.ts";
import { VolumesService } from "../../wire/generated/services.ts";
import { lastCopyProblem } from "../volumes/core/standby.ts";
import { VOLUME_HOMES, VOLUME_INVENTORIES, volumeView } from "../volumes/volume-records.ts";
import type { ReadTx, Store, WriteTx } from "../store/store.ts";
import { invalid, notFound, precondition } from "../validation/refuse.ts";
import { MAX_IDENTITY_CHARS } from "../../model/task/data-identity.ts";
import { isPoolId } from "../../model/task/pools.ts";
import { withReportedIdentity } from "../volumes/core/identity.ts";
import { homesWithRenamedCopies } from "../volumes/core/failovers.ts";
import { withFormerHome } from "../volumes/core/former-homes.ts";

export function volumeListCalls({
  store,
}: {
  readonly store: Pick<Store, "view">;
}): readonly Route[] {
  return [
    serve(VolumesService.List, async () =>
      store.view((tx) => {
        const view = volumeView(tx);
        const volumes = [...usesByName(view)].map(([name, uses]) => summaryOf(view, name, uses));
        return makeListVolumeSummariesResponse({ volumes });
      }),
    ),
  ];
}

/** The routes that agents call, which followers forward. */
export function inventoryCalls({ store }: { readonly store: Store }): readonly Route[] {
  return [
    serve(VolumesService.Report, async (inventory, context) => {
      const { otherNames, supersededNames, fullNames, guardedNames, identities } = inventory;
      if (Object.values(identities).some((each) => each.length > MAX_IDENTITY_CHARS))
        invalid(`identities: at most ${MAX_IDENTITY_CHARS} characters each`);
      if (!Object.values(inventory.pools).every(isPoolId)) invalid("pools: an ID is invalid");
      const keys = [identities, inventory.directories, inventory.pools].map(Object.keys);
      if (!inventory.poolCopies.every(isValidCopy))
        invalid("poolCopies: an ID, name or time is invalid");
      const copied = inventory.poolCopies.flatMap(({ names }) => names);
      const lists = [otherNames, supersededNames, fullNames, guardedNames, copied];
      for (const names of [
        inventory.names,
        inventory.sqliteNames,
        inventory.nestedNames,
        ...keys,
        ...lists,
      ]) {
        if (
          names.length > MAX_INVENTORY_NAMES ||
          names.some((each) => each.length > MAX_VOLUME_NAME_CHARS)
        )
          invalid(
            `names: at most ${MAX_INVENTORY_NAMES} names of ${MAX_VOLUME_NAME_CHARS} characters`,
          );
      }
      await store.update((tx) => putInventory(tx, callerIdOf(context), inventory), {
        divisible: true,
      });
      return makeReportVolumesResponse();
    }),
    serve(VolumesService.Locate, async ({ names }) => {
      if (names.length > MAX_INVENTORY_NAMES) invalid(`names: at most ${MAX_INVENTORY_NAMES}`);
      return store.view((tx) => {
        const view = volumeView(tx);
        const volumes = names.flatMap((name) => locationOf(view, name) ?? []);
        return makeListVolumeSummariesResponse({ volumes });
      });
    }),
  ];
}

function isValidCopy({ poolId, names, snapshot, copiedMs }: PoolCopy): boolean {
  const hasNames = names.length > 0 && names.every((name) => volumeNameProblem(name) === undefined);
  return (
    hasNames &&
    isPoolId(poolId) &&
    /^\d{1,15}-\d{1,15}$/.test(snapshot) &&
    snapshot.endsWith(`-${copiedMs}`)
  );
}

function putInventory(tx: WriteTx, nodeId: string, inventory: VolumeInventory): void {
  if (!tx.nodes.get(nodeId)) notFound("node", nodeId);
  for (const name of inventory.names) {
    const home = VOLUME_HOMES.get(tx, name);
    if (home?.nodeId === nodeId && !home.isCreated)
      VOLUME_HOMES.put(tx, name, { ...home, isCreated: true });
  }
  for (const name of VOLUME_INVENTORIES.get(tx, nodeId)?.supersededNames ?? []) {
    const home = VOLUME_HOMES.get(tx, name);
    const changed = home && withoutLostMark(home, nodeId, inventory);
    if (changed) VOLUME_HOMES.put(tx, name, changed);
  }
  for (const home of homesWithRenamedCopies(volumeView(tx), nodeId, inventory.names))
    VOLUME_HOMES.put(tx, home.name, home);
  const isNew = VOLUME_INVENTORIES.get(tx, nodeId) === undefined;
  if (!deepEqual(VOLUME_INVENTORIES.get(tx, nodeId), inventory))
    VOLUME_INVENTORIES.put(tx, nodeId, inventory);
  for (const name of inventory.names) {
    const home = VOLUME_HOMES.get(tx, name);
    const changed =
      home?.nodeId === nodeId
        ? withReportedIdentity(volumeView(tx), home)
        : isNew && home && withFormerHome(volumeView(tx), home, nodeId);
    if (changed) VOLUME_HOMES.put(tx, name, changed);
  }
}

/** Throws `notFound` for a volume that no node has, no service mounts and no record names. */
export function usesOf(tx: ReadTx, name: string): readonly VolumeUse[] {
  return usesByName(volumeView(tx)).get(name) ?? notFound("volume", name);
}

export function summaryIn(tx: ReadTx, name: string): VolumeSummary {
  const view = volumeView(tx);
  return summaryOf(view, name, usesByName(view).get(name) ?? []);
}

/** An empty id means that the request names no node. */
export function optionalNode(tx: ReadTx, nodeId: string): Node | undefined {
  return nodeId === "" ? undefined : (tx.nodes.get(nodeId) ?? notFound("node", nodeId));
}

/** Refuses to replace the data of a volume whose standby has the only copy within reach. */
export function checkReplaceable(tx: ReadTx, name: string): void {
  const problem = lastCopyProblem(volumeView(tx), name);
  if (problem !== undefined) precondition(problem);
}
