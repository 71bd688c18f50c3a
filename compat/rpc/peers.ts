import { Peers as Current } from "../../src/rpc/server/peers.ts";
import type { Identity } from "../../src/system/rpc.ts";

export class Peers extends Current {
  callerOf(call: Parameters<Current["identifierOf"]>[0]): Identity | undefined {
    return this.identifierOf(call, "")().caller;
  }
}
