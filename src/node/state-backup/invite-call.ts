import { makeInviteResponse } from "../../model/generated/types.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { AdoptionService } from "../../wire/generated/services.ts";

/**
 * Accepts the address of a leader that this node may not know. The agent checks the certificate
 * and epoch at that address, as it does for every manager.
 */
export function inviteCall(onInvited: (address: string) => void): Route {
  return serve(AdoptionService.Invite, async ({ address }) => {
    onInvited(address);
    return makeInviteResponse();
  });
}
