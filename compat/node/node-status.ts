import type { NodeStatus } from "../../src/api/node-control.ts";
import { LOCKED } from "../../src/node/membership/docker-errors.ts";
import type { Member } from "../../src/node/membership/member.ts";
import { memberStatus, phaseStatus } from "../../src/node/membership/phase.ts";

export function statusOf(member: Member | undefined, error: string, isLocked: boolean): NodeStatus {
  if (isLocked)
    return { ...phaseStatus({ kind: "outside" }, ""), localState: "locked", error: LOCKED };
  if (member) return memberStatus(member, error);
  return phaseStatus(error === "" ? { kind: "outside" } : { kind: "failed", error }, "");
}
