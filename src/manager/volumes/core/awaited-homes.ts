import { durationText } from "../../../model/duration-text.ts";
import { conditionOf, isDown } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { REBOOT_MS } from "../../../model/node/timers.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

/** Returns the IDs of the nodes whose volumes fail over without a command. */
export function autoHomeIds(view: VolumeView): ReadonlySet<string> {
  const homes = view.homes
    .all()
    .filter(({ standbyId }) => view.standbyOf?.(standbyId)?.mode === "auto");
  return new Set(homes.flatMap(({ nodeId }) => view.nodes.get(nodeId)?.id ?? []));
}

export function isAwaitedHome(view: VolumeView, nodeId: string): boolean {
  return view.awaitedHomeOf?.(nodeId) !== undefined;
}

/** Says why an automatic failover waits for longer than the home's lease. */
export function homeWaitText(view: VolumeView, name: string): string | undefined {
  const { nodeId = "", standbyId = "" } = currentHome(view, name) ?? {};
  const node = view.nodes.get(nodeId);
  const isAuto = view.standbyOf?.(standbyId)?.mode === "auto";
  if (!node || !isDown(node) || !isAuto) return undefined;
  const [host, limit] = [displayName(node), durationText(REBOOT_MS)];
  const start = `volume ${name} waits for ${host}`;
  const awaited = view.awaitedHomeOf?.(node.id);
  if (!awaited)
    return conditionOf(node) === "rebooting"
      ? `${start}, which is rebooting, and fails over after ${limit}`
      : undefined;
  const cause =
    awaited.cause === "stop"
      ? "whose skeind was stopped"
      : "which may still be booting after an outage of the managers";
  return (
    `${start}, ${cause}, and fails over once that host has not answered for ${limit}: ` +
    `start skeind there to lose no write, or run "skein volume failover ${name}"`
  );
}
