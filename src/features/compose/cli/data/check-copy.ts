import { OperationalError } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { formatBytes } from "../../../../cli/format/quantity.ts";
import {
  NodeRole,
  type ProjectCopy,
  type VolumeProgress,
} from "../../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";
import { copyVolume } from "../../../volumes/cli/volume-client.ts";
import { isBetween, versionsOf } from "../../core/up/copy-records.ts";
import type { DataCopy, PlannedCopy } from "../../core/up/data-copies.ts";
import type { PathCluster } from "../../core/up/host-path.ts";
import { sourceText } from "../../core/up/source-changes.ts";
import type { CopyCheck } from "../../core/up/carry-over.ts";

export interface CheckInput {
  readonly cluster: PathCluster;
  readonly recorded: readonly ProjectCopy[];
  /** The services that the deployment starts again. */
  readonly stoppable: readonly Service[];
}

/** Asks the leader whether the copy would succeed. Changes nothing. */
export async function checkCopy(
  { client, interrupt, stderr }: CommandContext,
  planned: PlannedCopy["copy"],
  input: CheckInput,
): Promise<CopyCheck> {
  if (!planned.ok) return { state: "impossible", text: planned.error };
  const copy = planned.value;
  const { from, to, nodeId: node } = copy;
  if (await client.isDeployer()) return { state: "impossible", text: "that needs an admin" };
  const feature = FEATURES.volumeCopies;
  if (
    input.cluster.nodes.some((each) => each.role === NodeRole.MANAGER && !hasFeature(each, feature))
  )
    return {
      state: "impossible",
      text: `all managers need ${feature.requirement}: run "skein upgrade"`,
    };
  const earlier = input.recorded.find((each) => isBetween(each, copy));
  if (earlier) stderr.write("Comparing the data with its earlier copy\n");
  const fingerprint = earlier?.name === to.name ? earlier.fingerprint : "";
  const query = {
    target: to.name,
    path: to.path,
    node,
    check: true,
    compare: !!earlier,
    fingerprint,
  };
  try {
    return checkOf(await copyVolume(client, from.name, query), copy, input);
  } catch (error) {
    if (interrupt.aborted || !(error instanceof OperationalError)) throw error;
    return { state: "blocked", text: error.message };
  }
}

function checkOf(
  { step, services, target: host, totalBytes }: VolumeProgress,
  copy: DataCopy,
  { recorded, stoppable }: CheckInput,
): CopyCheck {
  const { from, to } = copy;
  if (step === "copied") return { state: "copied", text: "" };
  if (step === "occupied") {
    const remedy =
      to.path === ""
        ? `if that is not needed, run "skein volume rm ${to.name}"`
        : `rename it on ${host}`;
    if (versionsOf(recorded, from.name).includes(to.name)) {
      const other = `${sourceText(to)} has another version of it`;
      const earlier = recorded.find((each) => isBetween(each, copy));
      if (earlier?.source === to.name) return { state: "outdated", text: `${other}: ${remedy}` };
      // After a rollback, the target has writes that exist nowhere else. Files in use cannot be compared.
      const compare =
        earlier && services.length > 0
          ? `. To return to ${sourceText(to)} if the original is unchanged, run "skein compose stop" and "skein up"`
          : "";
      return {
        state: "outdated",
        text: `${other}, which may be newer or older. To keep the present data, mount an unused name and run "skein up --copy-data"${compare}`,
      };
    }
    const problem = to.path === "" ? "has data of its own" : "has files or is a mount point";
    return { state: "impossible", text: `${sourceText(to)} ${problem}: ${remedy}` };
  }
  const user = services.find((name) => !stoppable.some(({ Spec }) => Spec.Name === name));
  return user === undefined
    ? { state: "possible", text: `${formatBytes(totalBytes)}, to ${host}` }
    : {
        state: "blocked",
        text: `${user} uses it too: stop that service first, or include it in "skein up"`,
      };
}
