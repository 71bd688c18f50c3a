import { assert } from "../../../base/assert.ts";
import { VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { orderRow } from "../../../model/task/order-table.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import type { OrderCheck } from "../../volumes/manager/order-relay.ts";
import type { Turn } from "./turns.ts";

/** Asserts that no long order blocks the standby's rounds while the volumes' services run. */
export function longOrderCheck(
  store: Pick<CommandCall["store"], "view">,
  turn: Pick<Turn, "holdsRounds">,
  names: readonly string[],
): OrderCheck {
  return (node, { action = "", pool }) => {
    if (orderRow(action).time !== "long" || !turn.holdsRounds() || names.length === 0) return;
    // The last pass of a fill sends only the changes, as a round does.
    const isDifference = !!pool?.base;
    const isStopped = store.view((tx) => names.some((name) => VOLUME_HOMES.get(tx, name)?.hold));
    assert(
      isDifference || isStopped || !hasFeature(node, FEATURES.liveRelocations),
      `${action} stops the rounds of ${names.join(", ")} while their services run`,
    );
  };
}
