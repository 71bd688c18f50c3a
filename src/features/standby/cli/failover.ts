import { defineCommand, refuse } from "../../../cli/command.ts";
import { switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { requireConsent } from "../../../cli/prompts/confirm.ts";
import { capitalized } from "../../../model/board/text.ts";
import { instantText } from "../../../model/time.ts";
import {
  makeFailover,
  type VolumeSummary,
  type SurvivingCopy,
} from "../../../model/generated/types.ts";
import { homeOf, volumePath } from "../../volumes/cli/volume-client.ts";
import { waitForAll } from "../../volumes/cli/volume-move.ts";
import { volumeSummary } from "../../volumes/json/volume-json.ts";
import { copySentence, useCopy } from "../../volumes/cli/surviving-copies.ts";
import { survivorText, useCommand, unusedCopyText } from "../../../model/status/survivor-text.ts";
import { LAST_WRITES_MS, lossText, wholeSeconds } from "../../../model/status/standby-status.ts";

export const failoverCommand = defineCommand({
  name: "failover",
  usage: "[OPTIONS] VOLUME",
  summary: "Start a volume's services on its standby, because its home has failed",
  details:
    "The standby lacks the last seconds of writes. The command shows the age of its copy, and asks. " +
    "Volumes that the services mount together fail over together. The former home's data is never " +
    "overwritten: it stays as a superseded copy. Without a standby, it uses a copy that has survived a leave or a restore.",
  examples: [["skein volume failover shop_db", "Bring a database back while its host is down"]],
  seeAlso: [
    "skein volume move   switch to the standby without losing a write, while the home runs",
  ],
  arity: { least: 1, most: 1 },
  shortNames: { of: "volume", in: "first" },
  flags: {
    copy: textFlag(
      "copy",
      "Use the surviving copy with this ID, even if it is not the newest data",
    ),
    yes: switchFlag("yes", "Do not ask", { short: "y" }),
    detach: switchFlag("detach", "Do not wait for the services to start", { short: "d" }),
  },
  run: async (context, { copy: id, yes = false, detach = false }, [name = ""]) => {
    const { client, stdout, clock } = context;
    const print = (text: string): void => stdout.write(`${escapeForTerminal(stdout, text)}\n`);
    const before = volumeSummary.read(await client.get(volumePath(name)), "");
    const survivor = chooseSurvivor(escapeForTerminal(stdout, before), id);
    if (survivor) {
      print(copySentence(context, survivor));
      if (!yes) await requireConsent(context, "Use it, without any later writes?");
      await useCopy(context, name, survivor);
      if (!detach) await waitForAll(context, before.services);
      return;
    }
    const { standby } = before;
    if (!standby) refuse(`Volume ${name} has no standby: see "skein volume ls"`);
    const lack = standby.problem || `volume ${name} has no complete copy yet`;
    if (standby.copiedMs === 0) refuse(escapeForTerminal(stdout, `Cannot fail over: ${lack}`));
    const volumes = standby.volumes.join(", ");
    const former = homeOf(before)?.hostname ?? "";
    const age = humanDuration(clock.wallMs() - standby.copiedMs).toLowerCase();
    print(
      `The copy of ${volumes} on ${standby.hostname} is from ${instantText(standby.copiedMs)}, ${age} ago.`,
    );
    if (standby.damage !== "") print(`It is damaged: ${standby.damage} cannot be read.`);
    else if (standby.problem !== "") print(`${capitalized(standby.problem)}.`);
    if (!yes)
      await requireConsent(context, `Use it, and give up what ${former} has written since?`);
    print(
      `Fetching the last writes if ${former} can send them within ${wholeSeconds(LAST_WRITES_MS)}, then opening the copy on ${standby.hostname}`,
    );
    const path = `${volumePath(name)}/failover`;
    const after = volumeSummary.read(await client.post<unknown>(path, undefined), "");
    print(outcomeText(after, volumes));
    if (!detach) await waitForAll(context, after.services);
  },
});

/** Returns undefined if the command is about the standby. */
function chooseSurvivor(
  { name, survivors, standby, problem }: VolumeSummary,
  id: string | undefined,
): SurvivingCopy | undefined {
  const chosen = survivors.find((each) => (id === undefined ? each.isOffered : each.poolId === id));
  if (chosen) return chosen;
  if (id !== undefined)
    refuse(`--copy: volume ${name} has no such surviving copy: see "skein volume inspect ${name}"`);
  const [newest] = survivors;
  if (newest && !standby?.copiedMs)
    refuse(
      problem === ""
        ? `Volume ${name} has no standby. ${unusedCopyText(newest)}`
        : `Volume ${name} has no standby. ${survivorText(newest)}, which may not be the newest data: "${useCommand(name, newest)}" uses it`,
    );
  return undefined;
}

export function outcomeText(volume: VolumeSummary, volumes: string): string {
  const loss = lossText(volume.failover ?? makeFailover(), "the superseded copy");
  return `${homeOf(volume)?.hostname} is now the home of ${volumes}. Writes ${loss}.`;
}
