import type { BoardSource } from "../../api/board/board-source.ts";
import { NO_LEADER_KEY } from "../../manager/board/problems/cluster-problems.ts";
import { isFailoverKey } from "../../manager/board/problems/standby-problems.ts";
import { clusterTitle } from "../../manager/board/summary.ts";
import { ResourceKind } from "../../manager/replicated-store/resources.ts";
import type { Problem } from "../../model/board/messages.ts";
import { AnnouncedProblemsCodec } from "../../wire/generated/codecs.ts";
import type { BoardHost } from "./board-deps.ts";
import type { Reading, SharedList } from "./webhook.ts";

/** One record, under "". */
const ANNOUNCED = new ResourceKind("skein.v1.AnnouncedProblems", AnnouncedProblemsCodec);

/** The leader sends all problems. Any manager reports that there is no leader. */
export async function readForWebhook(
  manager: BoardHost,
  source: BoardSource,
  signal: AbortSignal,
): Promise<Reading> {
  const { leading, members } = manager.status();
  const covers = (key: string): boolean => leading || key === NO_LEADER_KEY;
  if (!leading && members.some(({ leader }) => leader))
    return { cluster: manager.store.view(clusterTitle), problems: [], covers };
  const { cluster, problems } = (await source.overview(signal)).summary;
  return {
    cluster,
    problems: problems.flatMap(withFailovers).filter(({ key }) => covers(key)),
    covers,
    ...(leading && { shared: sharedList(manager) }),
  };
}

/** A failover loses writes after the outage has been posted, so it gets its own post. */
function withFailovers(problem: Problem): readonly Problem[] {
  const failovers = (problem.consequences ?? []).filter(({ key }) => isFailoverKey(key));
  return [problem, ...failovers.map((each) => ({ ...each, tone: problem.tone }))];
}

function sharedList({ store }: BoardHost): SharedList {
  return {
    problems: store.view((tx) => ANNOUNCED.get(tx, "")?.problems ?? []),
    save: (problems) => store.update((tx) => ANNOUNCED.put(tx, "", { problems })),
  };
}
