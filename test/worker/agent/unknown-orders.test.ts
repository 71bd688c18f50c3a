import test from "ava";
import { PoolOrders } from "../../../src/features/standby/node/orders.ts";
import {
  makeBackupOrder,
  makePoolOrder,
  makeVolumeOrder,
  type Unlisted,
} from "../../../src/model/generated/types.ts";
import { orderRow } from "../../../src/model/task/order-table.ts";
import { carryOutBackup } from "../../../src/node/backups/orders.ts";
import { VolumeOrderCodec } from "../../../src/wire/generated/codecs.ts";
import { carryOut, type OrderCall } from "../../../src/worker/agent/volumes/carry-out.ts";

/** Any use of the engine, the pools or the clock fails with another error. */
const ABSENT = undefined as never;

const RECEIVERS = [
  ["engine", "shred", {}, "it cannot shred volumes: upgrade it"],
  ["backup", "shred", { backup: makeBackupOrder() }, "it cannot shred volumes: upgrade it"],
  ["pool", "pool-shred", { pool: makePoolOrder() }, "it does not know pool-shred: upgrade it"],
] as const;

for (const [receiver, action, fields, message] of RECEIVERS) {
  test(`volume orders: an unknown ${receiver} order is refused, and touches nothing`, async (t) => {
    const sent = makeVolumeOrder({ action: action as Unlisted, names: ["db"], ...fields });
    const call: OrderCall = {
      order: VolumeOrderCodec.decode(VolumeOrderCodec.encode(sent)),
      backupOrders: (each) => carryOutBackup(each, "state"),
      pools: new PoolOrders(ABSENT, ABSENT) as never,
      volumes: ABSENT,
      engine: ABSENT,
      input: ABSENT,
      mayRead: true,
      staging: "staging",
      signal: new AbortController().signal,
    };

    await t.throwsAsync(carryOut(call).next(), { code: "unimplemented", message });
  });
}

test("orderRow: an unknown order is logged, and ends no fill", (t) => {
  for (const action of ["pool-shred", "constructor", ""])
    t.deepEqual(orderRow(action), { kind: "plain", time: "short", queue: "pool", clears: false });
});
