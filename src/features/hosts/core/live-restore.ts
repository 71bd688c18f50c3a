import { objectIn } from "../../../base/json.ts";
import type { HostFacts } from "./host-facts.ts";

const KEY = "live-restore";

/** An engine in swarm mode would not start with the setting. */
export function needsLiveRestore({
  lacksLiveRestore,
  hasSystemd,
  engineState,
}: HostFacts): boolean {
  return lacksLiveRestore && hasSystemd && ["", "inactive"].includes(engineState);
}

/** Adds the setting to the text of daemon.json, and keeps every other byte. Returns undefined if it cannot. */
export function withLiveRestore(text: string): string | undefined {
  const settings = text.trim() === "" ? {} : objectIn(text);
  if (!settings) return undefined;
  if (KEY in settings) return settings[KEY] === true ? text : undefined;
  if (Object.keys(settings).length === 0) return `{\n  "${KEY}": true\n}\n`;
  return text.replace(/\{(\s*)/, `{$1"${KEY}": true,$1`);
}
