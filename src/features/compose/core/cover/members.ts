import { peerKeys } from "../../../../model/task/peers.ts";
import type { ProjectService } from "../project/project-service.ts";

const REPLICATION = /replica|slave|master|primary|cluster|seed|peer|join/i;

export type Candidate = readonly [
  key: string,
  service: Pick<
    ProjectService,
    "image" | "command" | "environment" | "hostname" | "container_name"
  >,
];

/**
 * True for two services that seem to be members of one replicated database. A member that returned
 * from a standby would lack writes that it has confirmed to the others. The same image is not enough:
 * many projects have a queue and a cache, or two unrelated databases.
 */
export function replicateEachOther(left: Candidate, right: Candidate): boolean {
  const [one, other] = [left, right].map(([key, { image = key }]) => peerKeys("", key, image));
  if (one?.image !== other?.image) return false;
  return one?.series === other?.series || follows(left, right) || follows(right, left);
}

function follows([, { command = [], environment }]: Candidate, [key, other]: Candidate): boolean {
  const names = [key, other.hostname, other.container_name];
  const variables = [...(environment ?? [])].map(([name, value]) => `${name}=${value ?? ""}`);
  return [command.join(" "), ...variables].some(
    (text) => REPLICATION.test(text) && text.split(/[^\w-]+/).some((word) => names.includes(word)),
  );
}
