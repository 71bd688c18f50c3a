import type { BoardSource } from "../../api/board/board-source.ts";
import { NO_LEADER_KEY } from "../../manager/board/problems/cluster-problems.ts";
import { clusterTitle } from "../../manager/board/summary.ts";
import { ANNOUNCED } from "../../manager/replicated-store/records/alert-records.ts";
import type { BoardHost } from "./board-deps.ts";
import type { Reading, SharedList } from "./webhook.ts";

/** The leader sends all problems. Any manager reports that there is no leader. */
export async function readForWebhook(
  manager: BoardHost,
  source: BoardSource,
  signal: AbortSignal,
  list = "",
): Promise<Reading> {
  const { leading, members } = manager.status();
  const covers = (key: string): boolean => leading || key === NO_LEADER_KEY;
  if (!leading && members.some(({ leader }) => leader))
    return { cluster: manager.store.view(clusterTitle), problems: [], covers };
  const { summary } = await source.overview(signal);
  const { cluster, problems, notices = [], sites = [], outages = [] } = summary;
  // A failover loses writes after the outage has been posted, so it gets its own post.
  const news = notices.filter(({ isNews }) => isNews);
  return {
    cluster,
    problems: [...problems, ...news].filter(({ key }) => covers(key)),
    sites: leading ? sites : sites.filter(({ state }) => state === "unknown"),
    outages,
    covers,
    ...(leading && { shared: sharedList(manager, list) }),
  };
}

function sharedList({ store }: BoardHost, list: string): SharedList {
  return {
    problems: store.view((tx) => ANNOUNCED.get(tx, list)?.problems ?? []),
    save: (problems) => store.update((tx) => ANNOUNCED.put(tx, list, { problems })),
  };
}
