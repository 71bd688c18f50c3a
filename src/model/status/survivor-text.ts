import { listNames } from "../../base/text.ts";
import type { SurvivingCopy } from "../generated/types.ts";
import { instantText } from "../time.ts";

export function survivorText({ hostname, volumes, copiedMs, isDamaged }: SurvivingCopy): string {
  return `${hostname} has a ${isDamaged ? "damaged " : ""}copy of ${listNames(volumes)} from ${instantText(copiedMs)}`;
}

export function useCommand(name: string, { poolId, isOffered }: SurvivingCopy): string {
  return `skein volume failover ${isOffered ? "" : `--copy ${poolId} `}${name}`;
}

export function unusedCopyText(copy: SurvivingCopy): string {
  return `${survivorText(copy)}, which this cluster does not use: "skein volume copies" on that host exports or deletes it`;
}
