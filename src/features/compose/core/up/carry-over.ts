import type { Offer } from "./effects.ts";
import type { PlannedCopy } from "./data-copies.ts";
import type { ProjectCopy } from "../../../../model/generated/types.ts";
import { sourceText, type DataSource } from "./source-changes.ts";
import { isBetween } from "./copy-records.ts";
import { isPathName } from "../../../../model/task/origins.ts";

export const COPY_LATER =
  'deploy the former mount with "skein up --no-copy-data", and then the new one with "skein up --copy-data"';

export interface CopyCheck {
  readonly state:
    | "possible"
    /** An earlier command has made the copy, and the source has not changed since. */
    | "copied"
    /** Both are versions of the same data, and may differ. */
    | "outdated"
    /** Possible after a repair. */
    | "blocked"
    | "impossible";
  /** The size and node of a possible copy. Otherwise, it completes "because". */
  readonly text: string;
}

export interface CopyFlags {
  /** Undefined unless a flag decides about the data of a mount whose source has changed. */
  readonly copyData?: boolean | undefined;
  readonly plan?: boolean | undefined;
}

/** What becomes of the data of a mount whose source changes. */
export interface CopyChoice extends Offer {
  readonly action: "copy" | "copied" | "leave" | "refuse";
  readonly lines: readonly string[];
}

export const LEFT_DATA =
  'Nothing was changed. To continue without that data, run "skein up --no-copy-data"';

/** `check` is undefined if the data is meant to stay behind. */
export function chooseCopy(
  stack: string,
  { from, to, copy }: PlannedCopy,
  check: CopyCheck | undefined,
  input: CopyFlags & { readonly asks: boolean; readonly recorded: readonly ProjectCopy[] },
): CopyChoice {
  const { copyData, plan, asks, recorded } = input;
  const behind = `WARNING: the data stays behind in ${sourceText(from)}`;
  if (!check || !to) return { action: "leave", lines: [behind] };
  const { state, text } = check;
  if (state === "copied") return { action: "copied", lines: ["The data has been copied already."] };
  const advice = plan
    ? 'To copy it, run "skein up --copy-data"'
    : `To copy it afterwards, ${COPY_LATER}`;
  const lines = [
    state === "possible"
      ? `${behind}, and ${sourceText(to)} starts empty. ${advice}`
      : `${behind}. It cannot be copied, because ${text}`,
  ];
  const leave = { text: "Continue without that data?", refusal: LEFT_DATA };
  if (asks && state !== "possible") return { action: "leave", lines, question: leave };
  if (asks) {
    const offer = `Copy the data (${text})? Its services stop for that time, and the original stays.`;
    return { action: "copy", lines: [], question: { text: offer, next: { ...leave, lines } } };
  }
  const isResumed =
    copy.ok && recorded.some((each) => isBetween(each, copy.value) && each.fingerprint === "");
  // A new name alone often asks for a fresh start, as with one volume per branch or database version.
  const isMeant = copyData ?? (isResumed || kindInFile(stack, from) !== kindInFile(stack, to));
  if (state === "possible" && isMeant)
    return {
      action: "copy",
      lines: plan ? [`Would stop its services and copy the data (${text}).`] : [],
    };
  const needsConsent =
    copyData === true || isResumed || state === "outdated" || (state === "blocked" && isMeant);
  return { action: needsConsent ? "refuse" : "leave", lines };
}

/** Returns the kind that the files have written: `up` from another machine turns a directory into a volume. */
function kindInFile(stack: string, { kind, name, mount }: DataSource): DataSource["kind"] {
  return mount.volumeOptions?.nocopy === true && isPathName(stack, name) ? "directory" : kind;
}
