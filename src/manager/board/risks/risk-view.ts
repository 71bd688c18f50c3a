import type { BoardManager } from "../../../model/board/messages.ts";
import type { Risk } from "../../../model/board/risks.ts";
import type { EntryStatus, Service } from "../../../model/generated/types.ts";
import { STACK_LABEL, serviceKeyOf } from "../../../model/labels/stack-labels.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import type { ReadTx } from "../../store/store.ts";
import type { DataView } from "../data/copies.ts";
import type { KeptView } from "../../../model/images/kept.ts";
import type { RiskKey } from "./risk-kinds.ts";

/** Input of the functions that find risks. */
export interface RiskView extends DataView {
  readonly tx: ReadTx;
  readonly managers: readonly BoardManager[];
  readonly entry: EntryStatus;
  readonly kept: KeptView;
}

/** A risk before the accepted ones are marked. */
export type FoundRisk = Omit<Risk, "isAccepted"> & { readonly key: RiskKey };

/** One change to a service, in both spellings. */
interface ServiceChange {
  readonly purpose: string;
  /** Describes the edit, given the service's name in the Compose file. */
  readonly compose: (key: string) => string;
  readonly flags: string;
}

/** The next `skein up` would undo a `service update`, so a project's service is changed in its file. */
export function changeOf(
  { id, spec: { annotations } }: Service,
  { purpose, compose, flags }: ServiceChange,
): Pick<Risk, "advice" | "command" | "serviceId"> {
  const { name, labels } = annotations;
  if (!isOfProject(annotations))
    return {
      advice: `${purpose}:`,
      command: `skein service update ${flags} ${name}`,
      serviceId: id,
    };
  const key = serviceKeyOf(labels[STACK_LABEL] ?? "", name, labels);
  const advice = `${purpose}, ${compose(key)} in the Compose file, and run:`;
  return { advice, command: "skein up", serviceId: id };
}
