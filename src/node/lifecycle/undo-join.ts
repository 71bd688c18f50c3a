import { messageOf } from "../../base/errors.ts";
import { NodeRole, makeRemoveNodeRequest } from "../../model/generated/types.ts";
import { grpcDialer } from "../../rpc/dialer.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import { ControlService } from "../../wire/generated/services.ts";
import type { MemberOptions } from "../membership/member-deps.ts";

/** Limits how long each manager can delay the join's error. */
const TIMEOUT_MS = 5_000;

/**
 * Removes the node object of a manager whose join failed. Its port cannot be checked beforehand:
 * only managers listen, and the role arrives with the certificate. The leader refuses to remove a
 * Raft member.
 */
export async function undoJoin(
  { state: { nodeId, managers, advertiseAddress }, credentials, facts }: MemberOptions,
  { clock, log }: Pick<Context, "clock" | "log">,
): Promise<void> {
  if (facts.role !== NodeRole.MANAGER) return;
  const request = makeRemoveNodeRequest({ nodeId, force: true });
  // After a failed `init`, the list has no other manager.
  for (const address of managers.filter((each) => each !== advertiseAddress)) {
    const channel = grpcDialer(() => credentials).certified(address);
    try {
      await withDeadline(clock, TIMEOUT_MS, new AbortController().signal, (signal) =>
        channel.unary(ControlService.RemoveNode, request, { signal }),
      );
      return;
    } catch (error) {
      log.warn("cannot remove the node of a failed join", {
        nodeId,
        address,
        reason: messageOf(error),
      });
    } finally {
      channel.close();
    }
  }
}
