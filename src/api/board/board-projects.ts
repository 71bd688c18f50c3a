import type { ApiRequest } from "../http/request.ts";
import { ignoreUnimplemented } from "../swarm/old-leader.ts";
import type { BoardProjects } from "../../model/board/details.ts";
import { makeListServicesRequest } from "../../model/generated/types.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
import { timestampMs } from "../../model/time.ts";
import { ControlService, ProjectsService } from "../../wire/generated/services.ts";
import { authorOf, changesOf, resultOf } from "../../model/projects/releases.ts";

/** Asks the leader, which alone knows if a lock has expired. */
export async function boardProjects({ control, signal }: ApiRequest): Promise<BoardProjects> {
  const found = await control(ProjectsService.List, { name: "" }, signal).catch(
    ignoreUnimplemented,
  );
  const { services } = await control(
    ControlService.ListServices,
    makeListServicesRequest(),
    signal,
  );
  return (found?.projects ?? []).map(({ name, releases }) => ({
    name,
    serviceIds: services.flatMap(({ id, spec }) =>
      spec.annotations.labels[STACK_LABEL] === name ? id : [],
    ),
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
