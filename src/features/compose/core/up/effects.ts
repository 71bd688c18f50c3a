import { listNames } from "../../../../base/text.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { historyMsOf, MIN_HISTORY_BYTES } from "../../../../model/task/history.ts";

/** Something that a deployment does beyond replacing containers. A terminal asks first. */
export interface Effect {
  readonly cost:
    | "data"
    | "history"
    | "protection"
    | "an interruption"
    | "their files outside volumes"
    | "their present values"
    | "later changes";
  /** Continues "this release". */
  readonly text: string;
  /** Lines that follow the warning. */
  readonly advice?: readonly string[];
  /** The question if this is the only effect. */
  readonly question?: string;
  /** The error without consent. Without it, a script continues. */
  readonly refusal?: string;
  /** A script continues despite `refusal`. */
  readonly sparesScripts?: boolean;
}

/** A question for a terminal, whose default is no. */
export interface Question {
  /** Printed first. */
  readonly lines?: readonly string[];
  readonly text: string;
  /** The error after the answer no. Without it, the command continues. */
  readonly refusal?: string;
  /** Follows the answer no. */
  readonly next?: Question;
}

/** A part of a plan that the answer no removes. */
export interface Offer {
  readonly question?: Question | undefined;
}

export interface LabelChange {
  readonly key: string;
  readonly before: Labels | undefined;
  readonly after: Labels | undefined;
  /** True if a new constraint or writer keeps the data on one node. */
  readonly isTied?: boolean;
}

export function effectLine({ cost, text }: Effect): string {
  return `this release ${text} (costs ${cost})`;
}

/** An old branch, or a forgotten file, ends a protection as a deliberate change does. */
export function protectionEffects(changes: readonly LabelChange[]): readonly Effect[] {
  const losses = changes.flatMap((change) => lossesOf(change).map((loss) => ({ ...change, loss })));
  return [...Map.groupBy(losses, ({ loss }) => loss.text).values()].flatMap((group) => {
    const loss = group[0]?.loss;
    return loss
      ? { ...loss, text: `${loss.text} ${listNames(group.map(({ key }) => key).sort())}` }
      : [];
  });
}

function lossesOf({ before, after, isTied }: LabelChange): readonly Effect[] {
  const losses: Effect[] = [];
  const isAuto = (labels: Labels | undefined): boolean => LABELS.standby.read(labels) === "auto";
  if (LABELS.standby.isSet(before) && !LABELS.standby.isSet(after))
    losses.push({ cost: "protection", text: "ends the standby of" });
  else if (isAuto(before) && (!isAuto(after) || isTied === true))
    losses.push({ cost: "protection", text: "ends the automatic failover of" });
  else if (historyMsOf(before) > 0 && historyMsOf(after) === 0 && !ordersDeletion(after))
    losses.push({ cost: "protection", text: "takes no more points of" });
  if (LABELS.confirm.isSet(before) && !LABELS.confirm.isSet(after))
    losses.push({ cost: "protection", text: "no longer confirms the replies of" });
  const drops = (label: typeof LABELS.routeAuth | typeof LABELS.routeAllow): boolean =>
    LABELS.route.isSet(after) && label.isSet(before) && !label.isSet(after);
  if (drops(LABELS.routeAuth))
    losses.push({ cost: "protection", text: "removes the password from the routes of" });
  if (drops(LABELS.routeAllow))
    losses.push({ cost: "protection", text: "lets every address use the routes of" });
  // Points outlast the label that asked for them.
  if (ordersDeletion(after) && !ordersDeletion(before))
    losses.push({ cost: "history", text: "deletes any points of" });
  const budgetBytes = LABELS.historySize.read(before) ?? MIN_HISTORY_BYTES;
  if (historyMsOf(before) > 0 && (LABELS.historySize.read(after) ?? Infinity) < budgetBytes)
    losses.push({ cost: "history", text: "leaves less space for the points of" });
  return losses;
}

function ordersDeletion(labels: Labels | undefined): boolean {
  return LABELS.history.read(labels) === 0 && !LABELS.confined.isSet(labels);
}
