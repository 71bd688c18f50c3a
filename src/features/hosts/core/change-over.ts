import type { NodeFindings } from "../../../cli/engine-api/network.ts";
import { reportsEncryption } from "../../../model/status/stored-texts.ts";

export interface EncryptionStep {
  readonly encrypts: boolean;
  /** The leader keeps the label if an update omits it, unless it is false. So it goes in a second update. */
  readonly removesLabel: boolean;
}

/** Undefined is a cluster without the label. Only a step that moves the traffic has an undo. */
export function planChangeOver(
  former: boolean | undefined,
  wanted: boolean | undefined,
): { readonly step: EncryptionStep; readonly undo: EncryptionStep | undefined } {
  const step = { encrypts: wanted ?? false, removesLabel: former === true && wanted === undefined };
  const undo = { encrypts: former ?? false, removesLabel: former === undefined };
  return { step, undo: step.encrypts === undo.encrypts ? undefined : undo };
}

/** Returns the working paths of a network as "FROM TO". A stopped daemon cannot follow a change, so it has none. */
export function workingPaths(results: readonly NodeFindings[]): ReadonlySet<string> {
  const upIds = results.flatMap(({ NodeID, Findings }) =>
    Findings.some(({ Kind, OK }) => Kind === "network" && OK) ? NodeID : [],
  );
  return new Set(
    results.flatMap(({ NodeID, Findings }) =>
      Findings.flatMap(({ Kind, OK, Subject }) =>
        Kind === "path" && OK && upIds.includes(Subject) ? `${NodeID} ${Subject}` : [],
      ),
    ),
  );
}

/** Returns the reasons why `paths` do not work with the new setting yet. `names` are by node ID. */
export function changeOverProblems(
  results: readonly NodeFindings[],
  paths: ReadonlySet<string>,
  encrypts: boolean,
  names: ReadonlyMap<string, string>,
): readonly string[] {
  const ids = new Set([...paths].flatMap((path) => path.split(" ")));
  return results.flatMap(({ NodeID, Findings }) =>
    Findings.flatMap(({ Kind, OK, Subject, Detail }) => {
      const name = names.get(NodeID) ?? NodeID;
      if (Kind === "path" && !OK && paths.has(`${NodeID} ${Subject}`))
        return `${name} to ${names.get(Subject) ?? Subject}: ${Detail}`;
      if (Kind !== "network" || !ids.has(NodeID)) return [];
      if (!OK) return `${name}: ${Detail}`;
      return reportsEncryption(Detail) === encrypts ? [] : `${name} has not changed over`;
    }),
  );
}
