import { compareNames } from "../../../model/board/text.ts";

export interface Finding {
  /** A refusal prevents the switch. */
  readonly level: "refusal" | "warning";
  readonly text: string;
  /** The objects concerned. */
  readonly names: readonly string[];
  /** Empty if there is nothing to do. */
  readonly fix: string;
}

/** Returns one finding, or none if no object is concerned. */
type Report = (
  names: readonly string[] | boolean,
  text: string,
  fix?: string,
) => readonly Finding[];

function reportAs(level: Finding["level"]): Report {
  return (names, text, fix = "") => {
    if (typeof names === "boolean") return names ? [{ level, text, names: [], fix }] : [];
    return names.length > 0 ? [{ level, text, names: sortedNames(names), fix }] : [];
  };
}

export const refuse = reportAs("refusal");
export const warn = reportAs("warning");

export function sortedNames(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort(compareNames);
}

export function hasRefusal(findings: readonly Finding[]): boolean {
  return findings.some(({ level }) => level === "refusal");
}
