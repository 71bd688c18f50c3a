import type { VNode } from "preact";
import type { BoardState } from "../../model/board/state.ts";
import { ageText, counted } from "../../model/board/text.ts";
import { clockText, zoneText, nodeName } from "../data/scene.ts";
import { Find } from "./find.tsx";

export interface Outage {
  readonly silentMs: number;
  readonly error: string;
}

export function Header({
  state,
  subject,
  isStale,
}: {
  state: BoardState;
  subject: string | undefined;
  isStale: boolean;
}): VNode {
  const { cluster, managers } = state.summary;
  const leader = managers.find(({ isLeader }) => isLeader);
  const reachable = managers.filter(({ isReachable }) => isReachable).length;
  return (
    <div class="top">
      <nav aria-label="Path" class="path">
        <a href="#/">{cluster}</a>
        {subject !== undefined && <span>{subject}</span>}
      </nav>
      <Find state={state} />
      <span class="managers">
        {leader &&
          `${nodeName(state, leader.nodeId)} leads, ${reachable} of ${counted(managers.length, "manager")}`}
      </span>
      <time>{`${clockText(state.nowMs)} ${zoneText(state.nowMs)}`}</time>
      <span role="status">{isStale ? "stale" : leader ? "live" : "no leader"}</span>
    </div>
  );
}

/** Links to the other managers, because the page itself may not contact other hosts. */
export function OutageBanner({ state, outage }: { state: BoardState; outage: Outage }): VNode {
  const managers = location.protocol === "https:" ? state.summary.managers : [];
  const urlOf = (address: string): string =>
    Object.assign(new URL(location.href), { hostname: address.replace(/:\d+$/, "") }).href;
  return (
    <p class="outage">
      <strong>No contact for {ageText(outage.silentMs)}</strong>
      <span>
        This is the cluster at {clockText(state.nowMs)}. {outage.error}
      </span>
      {managers
        .filter(({ address }) => urlOf(address) !== location.href)
        .map(({ nodeId, address }) => (
          <a href={urlOf(address)}>Try {nodeName(state, nodeId)}</a>
        ))}
    </p>
  );
}
