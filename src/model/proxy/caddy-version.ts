import { compareNames } from "../board/text.ts";
import { splitReference } from "../images/reference.ts";

/** False if the tag names a release before 2.`version`. A tag such as `2-alpine` or `2.11` stands for the latest. */
export function hasCaddy(image: string, version: string): boolean {
  const [, minor, patch = "999"] = /^v?2\.(\d+)(?:\.(\d+))?/.exec(splitReference(image).tag) ?? [];
  return minor === undefined || compareNames(`${minor}.${patch}`, version) >= 0;
}
