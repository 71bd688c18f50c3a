import type { MembersJson } from "../../api/json/members-json.ts";
import { OperationalError } from "../../base/errors.ts";
import { hostOf } from "../../base/notation/host-port.ts";
import { LABELS } from "../../model/labels/table.ts";
import { displayName } from "../../model/node/node-name.ts";
import { isWitness } from "../../model/node/witness.ts";
import type { Manager } from "../manager/manager.ts";
import { answers } from "../manager/silent-managers.ts";

/** Reads the local store without a barrier. `nowMs` is monotonic. */
export function lastKnownMembers(manager: Manager | undefined, nowMs: number): MembersJson {
  if (!manager) throw new OperationalError("unavailable", "This node runs no manager");
  const { raftId, members, lastTerm, lastIndex } = manager.status();
  const nodes = manager.store.view((tx) => tx.nodes.all());
  return {
    LastTerm: lastTerm,
    LastIndex: lastIndex,
    Nodes: nodes.map((node) => {
      const member = members.find(({ nodeId }) => nodeId === node.id);
      return {
        ID: node.id,
        Hostname: displayName(node),
        Address: member ? hostOf(member.address) : node.status.addr,
        Login: LABELS.login.read(node.spec.annotations.labels) ?? "",
        Manager: member !== undefined,
        Voter: member?.learner === false,
        Witness: isWitness(node),
        Answers: member !== undefined && answers(member, raftId, nowMs),
      };
    }),
  };
}
