import { LABELS } from "../../model/labels/table.ts";
import type { Clock } from "../../system/clock.ts";
import { DockerHttp, pathOf } from "../../worker/engine/docker/docker-http.ts";
import { realPrograms } from "../../worker/network/kernel/programs.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";

/** A node id that has containers, networks or rules on this host. */
export interface Owner {
  /** Only its `shortId`, if nothing but nftables tables is left. */
  readonly id: string;
  readonly hasRunningTasks: boolean;
}

interface Deps {
  readonly clock: Clock;
  readonly options: DaemonOptions;
  readonly networkLack?: string | undefined;
}

const NODE_ID = /^[0-9a-z]{25}$/;
const RULE_LISTINGS = [
  [["iptables", "-w", "-S"], /--comment "?skein_([0-9a-z]{25})\b/g],
  [["nft", "list", "tables"], /^table \w+ skein_(?!mac_)(?:\w+_)?([0-9a-z]{12})$/gm],
] as const;

/** The part of a node id that names its tables. */
export function shortId(nodeId: string): string {
  return nodeId.slice(0, 12);
}

export async function findOwners(deps: Deps, signal: AbortSignal): Promise<readonly Owner[]> {
  const labelled = await engineOwners(deps, signal);
  const ids = [...labelled.map(({ id }) => id), ...(await ruleOwners(deps, signal))];
  // The first spelling of each id wins, which is the longest.
  return [...new Map(ids.toReversed().map((id) => [shortId(id), id])).values()].map((id) => ({
    id,
    hasRunningTasks: labelled.some((each) => each.id === id && each.hasRunningTasks),
  }));
}

async function engineOwners(
  { clock, options }: Deps,
  signal: AbortSignal,
): Promise<readonly Owner[]> {
  const http = new DockerHttp({ socketPath: options.dockerSocket, clock });
  const { key } = LABELS.owner;
  const query = { all: "true", filters: JSON.stringify({ label: [key] }) };
  const list = async (path: string) =>
    (await http.call({ path: pathOf(path, query) }, signal)).items();
  try {
    return [...(await list("/containers/json")), ...(await list("/networks"))]
      .map((each) => ({
        id: each.at("Labels", key).text(),
        hasRunningTasks: ["running", "paused", "restarting"].includes(each.at("State").text()),
      }))
      .filter(({ id }) => NODE_ID.test(id));
  } finally {
    http.close();
  }
}

async function ruleOwners(
  { clock, networkLack }: Deps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const ids: string[] = [];
  for (const [argv, pattern] of networkLack === undefined ? RULE_LISTINGS : []) {
    // A host may have nftables only.
    const result = await realPrograms(clock)(argv, "", signal).catch(() => undefined);
    for (const [, id = ""] of result?.stdout.matchAll(pattern) ?? []) ids.push(id);
  }
  return ids;
}
