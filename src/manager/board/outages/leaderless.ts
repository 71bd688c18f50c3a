import { listNames } from "../../../base/text.ts";
import type { BoardSite, Summary } from "../../../model/board/messages.ts";
import type { Service, TaskLease } from "../../../model/generated/types.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { isServing } from "../../orchestrator/task-order.ts";
import type { ReadTx } from "../../store/store.ts";
import { serviceName } from "../rows.ts";
import type { Situation } from "../situation.ts";
import { judgeSites } from "../../orchestrator/health/judge-sites.ts";
import { siteRow } from "./lead.ts";

/** Without a leader, the store no longer follows the tasks. */
export function leaderlessLead({
  tx,
  facts,
}: Situation): Pick<Summary, "headline" | "outlook" | "detail" | "sites"> {
  const view = facts.volumes(tx);
  const leased = new Set(
    tx.services.all().filter((each) => enforcedLease(tx, each, (id) => view.leaseOf?.(id))),
  );
  const sites = judgeSites(tx, facts).map((verdict): BoardSite => {
    const own = [verdict.service, ...verdict.needed].filter((each) => leased.has(each));
    return { ...siteRow(verdict), state: "unknown", detail: stopText(own) };
  });
  const affected = sites.flatMap(({ name, detail }) => (detail === "" ? [] : name));
  const effect = affected.length > 0 ? ` Expect ${listNames(affected)} to fail.` : "";
  return {
    headline: "There is no leader",
    outlook: stopText([...leased]) + effect,
    detail: `${leased.size > 0 ? "Other" : "Running"} tasks keep running, but nothing can be changed or replaced. This is the last known state.`,
    sites,
  };
}

/** Returns the lease whose end stops the service. A waived one stops nothing. */
export function enforcedLease(
  tx: ReadTx,
  { id }: Service,
  leaseOf: (taskId: string) => TaskLease | undefined,
): TaskLease | undefined {
  const task = tx.tasks.ofService(id).find(isServing);
  const lease = task && needsLease(task) ? leaseOf(task.id) : undefined;
  return lease?.waiver === 0 ? lease : undefined;
}

function stopText(services: readonly Service[]): string {
  if (services.length === 0) return "";
  const verb = services.length === 1 ? "stops" : "stop";
  return `${listNames(services.map(serviceName))} ${verb} answering without a leader, so that no second copy can write.`;
}
