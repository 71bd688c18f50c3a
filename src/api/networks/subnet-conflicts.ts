import { makeFindListenersRequest } from "../../model/generated/types.ts";
import { OverlaysService } from "../../wire/generated/services.ts";
import { returns, stringParameter } from "../description/operation.ts";
import { json, type ApiRoute } from "../http/request.ts";
import { textMap } from "../json/codec/values.ts";

const MAX_SUBNETS = 16;

export const CHECK_SUBNETS_ROUTE: ApiRoute = {
  method: "GET",
  path: "/swarm/check-subnets",
  access: "read network",
  summary: "List the nodes that would reject an overlay's subnets. Not part of Docker's API.",
  query: {
    subnets: stringParameter(`Separated by commas. The first ${MAX_SUBNETS} count.`),
    ignore: stringParameter("Devices whose routes do not count, likewise."),
  },
  answers: returns("The reason, by the node's name.", textMap.schema),
  handle: async ({ control, signal, query }) => {
    const listOf = (name: string): readonly string[] =>
      query.get(name)?.split(",", MAX_SUBNETS) ?? [];
    const request = makeFindListenersRequest({
      subnets: listOf("subnets"),
      ignoredDevices: listOf("ignore"),
    });
    return json((await control(OverlaysService.FindListeners, request, signal)).subnetConflicts);
  },
};
