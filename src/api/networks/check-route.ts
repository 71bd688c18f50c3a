import { makeCheckNetworkRequest } from "../../model/generated/types.ts";
import { OverlaysService } from "../../wire/generated/services.ts";
import { ApiError } from "../api-error.ts";
import type { LocalNetworks } from "./local-networks.ts";
import { findNetwork } from "./find-network.ts";
import { json, param, type ApiRoute } from "../http/request.ts";
import { returns } from "../description/operation.ts";
import { objectOf, TEXT } from "../json/codec/schema.ts";

const FINDING = objectOf({ Kind: TEXT, Subject: TEXT, OK: { type: "boolean" }, Detail: TEXT });

export function checkRoute(local: LocalNetworks | undefined): ApiRoute {
  return {
    method: "POST",
    path: "/networks/{id}/check",
    access: "read network",
    summary: "Run diagnostics on every node that uses the network. Not part of Docker's API.",
    answers: returns("Findings per node.", () => ({
      type: "array",
      items: objectOf({ NodeID: TEXT, Findings: { type: "array", items: FINDING } }),
    })),
    handle: async (request) => {
      const { control } = request;
      const input = param(request, "id");
      const { id, swarm } = await findNetwork(control, local, input, request.signal);
      if (swarm === undefined) {
        throw new ApiError(
          400,
          `network ${input} is local to this host: only swarm networks can be checked`,
        );
      }
      const rpcRequest = makeCheckNetworkRequest({ networkId: id });
      const { nodes } = await control(OverlaysService.Check, rpcRequest, request.signal);
      return json(
        nodes.map(({ nodeId, findings }) => ({
          NodeID: nodeId,
          Findings: findings.map(({ kind, subject, ok, detail }) => ({
            Kind: kind,
            Subject: subject,
            OK: ok,
            Detail: detail,
          })),
        })),
      );
    },
  };
}
