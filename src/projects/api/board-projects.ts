import type { ApiRequest } from "../../api/http/request.ts";
import { ignoreUnimplemented } from "../../api/swarm/old-leader.ts";
import type { BoardProjects } from "../../model/board/details.ts";
import { timestampMs } from "../../model/time.ts";
import { ProjectsService } from "../../wire/generated/services.ts";
import { authorOf, changesOf, resultOf } from "../model/releases.ts";

/** Asks the leader, which alone knows if a lock has expired. */
export async function boardProjects({ control, signal }: ApiRequest): Promise<BoardProjects> {
  const found = await control(ProjectsService.List, { name: "" }, signal).catch(
    ignoreUnimplemented,
  );
  return (found?.projects ?? []).map(({ name, releases }) => ({
    name,
    releases: releases.toReversed().map((each) => ({
      number: each.number,
      atMs: timestampMs(each.at),
      author: authorOf(each),
      commit: each.commit,
      result: resultOf(each),
      changes: changesOf(each),
    })),
  }));
}
