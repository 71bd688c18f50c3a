import { listNames } from "../../../base/text.ts";
import type { Problem } from "../../../model/board/messages.ts";
import { compareNames, counted } from "../../../model/board/text.ts";
import { leftoversOf } from "../../volumes/core/leftovers.ts";
import type { Situation } from "../situation.ts";

export function leftoverNotices({ tx, facts }: Situation): readonly Problem[] {
  const leftovers = leftoversOf(facts.volumes(tx));
  if (leftovers.length === 0) return [];
  const hosts = [...new Set(leftovers.map(({ hostname }) => hostname))].sort(compareNames);
  return [
    {
      key: "leftovers",
      tone: "waiting",
      title: `Old data is kept on ${listNames(hosts)}`,
      detail: `Nothing uses ${counted(leftovers.length, "copy of a volume", "copies of volumes")}.`,
      advice: "To list the old data, and then decide whether to delete it:",
      command: "skein volume rm --leftovers",
    },
  ];
}
