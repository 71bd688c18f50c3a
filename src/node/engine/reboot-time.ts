import { existsSync } from "node:fs";
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { LABELS } from "../../model/labels/table.ts";

const FOLDER = "/etc/apt/apt.conf.d";

/** Reads the files itself, because starting `apt-config` for each description would fork the daemon. */
export async function rebootLabels(nowMs: number): Promise<Readonly<Record<string, string>>> {
  if (!existsSync("/usr/bin/unattended-upgrade")) return {};
  // apt ignores other names, such as those of backups.
  const names = (await readdir(FOLDER).catch(() => [])).filter((name) =>
    /^[\w-]+$|\.conf$/.test(name),
  );
  const paths = [...names.sort().map((name) => join(FOLDER, name)), "/etc/apt/apt.conf"];
  const texts = await Promise.all(paths.map((path) => readFile(path, "utf8").catch(() => "")));
  const time = rebootTimeIn(texts.join("\n"), new Date(nowMs).getTimezoneOffset());
  return time === undefined ? {} : { [LABELS.rebootTime.key]: time };
}

/** Returns `HH:MM` in UTC, "now" for a reboot right after the upgrade, or undefined without reboots. */
export function rebootTimeIn(settings: string, offsetMinutes: number): string | undefined {
  const text = settings.replace(/("[^"\n]*")|\/\*[^]*?(?:\*\/|$)|(?:\/\/|#).*/g, "$1");
  const last = (key: string): string =>
    [...text.matchAll(new RegExp(`\\b${key}\\s+"?([^";\\s]*)`, "gi"))].at(-1)?.[1] ?? "";
  if (!/^(true|yes|on|1)$/i.test(last("Automatic-Reboot"))) return undefined;
  if (last("Periodic::Unattended-Upgrade") === "0") return undefined;
  const [, hours, minutes] = /^(\d\d?):(\d\d)$/.exec(last("Automatic-Reboot-Time")) ?? [];
  if (hours === undefined) return "now";
  const utcMs = (Number(hours) * 60 + Number(minutes) + offsetMinutes) * 60_000;
  return new Date(utcMs).toISOString().slice(11, 16);
}
