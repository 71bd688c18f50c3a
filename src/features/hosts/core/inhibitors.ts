// A program such as apt takes an inhibitor lock while a shutdown would damage its work.

import { tryParseJson } from "../../../base/json.ts";

/** Before systemd 257, no lock applies to root. Without logind, there are none. */
export const INHIBITORS_SCRIPT = `set -- $(systemctl --version);
  [ "$2" -lt 257 ] || busctl --json=short call org.freedesktop.login1 /org/freedesktop/login1
    org.freedesktop.login1.Manager ListInhibitors`;

/** Source: org.freedesktop.login1(5), ListInhibitors. */
interface Reply {
  readonly data?: readonly [(readonly [what: string, who: string, why: string, mode: string])[]];
}

/** Takes the script's output, and names the locks that make systemd refuse a reboot. */
export function inhibitorWait(output: string): string | undefined {
  // A login script may print text first.
  const reply = tryParseJson(output.trim().split("\n").at(-1) ?? "") as Reply | undefined;
  const locks = (reply?.data?.[0] ?? [])
    .filter(([what, , , mode]) => mode === "block" && what.split(":").includes("shutdown"))
    .map(([, who, why]) => `${who} (${why})`);
  return locks.length > 0 ? `blocked by ${locks.join(", ")}` : undefined;
}
